// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.WalIdentity;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The facts that the repair stores beside the log: this member's runs and losses, and the peers' runs and logs. {@link MemberFile} changes
 * one copy on the WAL loop, and publishes read-only copies.
 */
public final class MemberRecord {
    /** The version of the format. The file stores it outside the record. */
    public static final int VERSION = 1;
    /** The size of a slot in the file; the largest record fits. */
    public static final int SLOT_BYTES = 72 << 10;
    public static final int PEERS_MAX = 512;
    /** The most own runs in a record, and the most lost runs. A further run replaces the oldest. */
    static final int RUNS_MAX = 256;
    /**
     * The most losses in a record. A record with this many counts as a loss in all groups. Further groups move up as the first ones
     * recover.
     */
    static final int LOSSES_MAX = 512;
    /**
     * The most logs of peers in a record. Each peer gets an equal share, for its groups with the lowest numbers. If that is too small,
     * {@link PeerLogsFile} has all.
     */
    static final int LOGS_MAX = 1_000;

    /*
     * A lost run has a field in which the first releases wrote a group, and later ones 0. No release reads it. It now holds
     * isProvisional, as one of two values that no program would choose for a group.
     */
    private static final long PROVISIONAL = 0x9e37_79b9_7f4a_7c15L;
    private static final long HAS_VOTED = PROVISIONAL + 1;
    /*
     * A loss has a field in which the first releases wrote a random token, and later ones 0. It now holds this tag and the group's entry in
     * awaited, or else 0. An earlier release sees an ordinary loss.
     */
    private static final int AWAITS = 0x7f4a_7c15;

    /** In {@link #awaited}: no volume ends this loss. */
    static final int NO_VOLUME = -1;

    /** By group, the term and the commit index that a peer has reported, up to its {@code run}. */
    record Logs(Run run, Map<Long, EntryId> durable) {}

    final WalIdentity identity;
    private long runNumber;
    /** The nonces of the latest runs; the current run is last. */
    private final List<Long> nonces;
    /** The last run of each peer that this member has accepted. */
    final Map<Long, Run> peers;
    /** The groups that have lost data, the oldest loss first, each with its {@link Report.Loss#wasVoter}. */
    final Map<Long, Boolean> losses;
    /**
     * The groups in {@link #losses} whose log may not belong to the state. Each has the {@linkplain Volumes#hash hash} of the marker whose
     * volume ends the loss, or {@link #NO_VOLUME}.
     */
    final Map<Long, Integer> awaited = new HashMap<>();
    /** This member's runs that a peer knew and the directory did not. If another peer names one of them, that is no new loss. */
    final List<Run> lostRuns;
    /**
     * Whether this directory has lost a run, and has not voted beside a peer since then. It may be the wrong directory, so the peers keep
     * the lost run (docs/spec/Witness.tla).
     */
    boolean isProvisional;
    /** By peer, how far its logs were durable at the last save. */
    final Map<Long, Logs> logs;

    private record StoredLoss(int tag, int marker, boolean wasVoter) {}

    /** Decodes a record; throws {@link MalformedFieldException} if {@link #encode} did not write {@code content}. */
    MemberRecord(Bytes content) {
        FieldReader in = new FieldReader(content);
        identity = new WalIdentity(in.int64(), in.int64());
        runNumber = in.int64();
        nonces = in.list(RUNS_MAX, in::int64);
        peers = in.map(PEERS_MAX, () -> Run.read(in));
        losses = new LinkedHashMap<>();
        in.map(LOSSES_MAX, () -> new StoredLoss(in.int32(), in.int32(), in.flag()))
                .forEach(this::putLoss);
        lostRuns = in.list(RUNS_MAX, () -> readLostRun(in));
        logs = in.map(PEERS_MAX, () -> new Logs(Run.read(in), in.map(LOGS_MAX, in::entryId)));
        if (in.hasMore()) {
            throw new MalformedFieldException(
                    "the member record is corrupt: it has " + in.rest().size() + " unexpected bytes"
                            + " after the last field");
        }
    }

    private void putLoss(long group, StoredLoss loss) {
        losses.put(group, loss.wasVoter());
        if (loss.tag() == AWAITS) {
            awaited.put(group, loss.marker());
        }
    }

    /* After an earlier release, a directory with a loss is provisional until one of its groups shows the opposite. */
    private Run readLostRun(FieldReader in) {
        long stored = in.int64();
        isProvisional = stored == PROVISIONAL || (stored != HAS_VOTED && !losses.isEmpty());
        return Run.read(in);
    }

    /** The record of a directory that was never used: run number 0, and five empty collections. */
    static MemberRecord blank(WalIdentity identity) {
        Bytes zeros = Bytes.wrap(new byte[Long.BYTES + 5 * Integer.BYTES]);
        return new MemberRecord(new FieldWriter().int64(identity.clusterId())
                .int64(identity.memberId()).bytes(zeros).toBytes());
    }

    Bytes encode() {
        FieldWriter out = new FieldWriter();
        out.int64(identity.clusterId()).int64(identity.memberId()).int64(runNumber);
        out.list(nonces, out::int64);
        out.map(peers, run -> run.write(out));
        out.list(new TreeMap<>(Maps.first(losses, LOSSES_MAX)).entrySet(),
                loss -> out.int64(loss.getKey())
                        .int32(awaited.containsKey(loss.getKey()) ? AWAITS : 0)
                        .int32(awaited.getOrDefault(loss.getKey(), 0)).flag(loss.getValue()));
        out.list(lostRuns, run -> run.write(out.int64(isProvisional ? PROVISIONAL : HAS_VOTED)));
        int logsPerPeer = LOGS_MAX / Math.clamp(logs.size(), 1, PEERS_MAX);
        out.map(Maps.first(logs, PEERS_MAX), peer -> {
            peer.run().write(out);
            out.map(Maps.first(new TreeMap<>(peer.durable()), logsPerPeer), out::entryId);
        });
        return out.toBytes();
    }

    /**
     * Whether the stored record {@code content} has a run of {@code peer}.
     *
     * @throws MalformedFieldException if {@code content} is no record
     */
    public static boolean hasRunOf(long peer, Bytes content) {
        return new MemberRecord(content).peers.containsKey(peer);
    }

    /** Like {@link #hasRunOf}, for a loss in {@code group}. */
    public static boolean hasLossIn(long group, Bytes content) {
        return new MemberRecord(content).losses.containsKey(group);
    }

    /** The current run. */
    public Run run() {
        return new Run(runNumber, nonces.getLast());
    }

    /**
     * Whether {@code run} ran on this directory, is recorded as lost, or came before a lost run on its directory.
     * A run older than the last {@link #RUNS_MAX} counts as remembered.
     */
    boolean remembers(Run run) {
        return ranHere(run) || lostRuns.contains(run) || run.equals(Run.NONE)
                || lostRuns.stream().anyMatch(
                        lost -> lost.sharesDirectory(run) && run.number() < lost.number());
    }

    /** Whether {@code run} ran on another directory, or on another copy of this one. */
    boolean ranElsewhere(Run run) {
        return !ranHere(run) && !run.equals(Run.NONE);
    }

    private boolean ranHere(Run run) {
        long ago = runNumber - run.number();
        return ago >= nonces.size()
                ? nonces.size() == RUNS_MAX
                : ago >= 0 && nonces.get((int) (nonces.size() - 1 - ago)) == run.nonce();
    }

    /** The nonce for the next run. A copy counts as another directory once it knows of its loss, so its runs never pass for lost ones. */
    long nextNonce(long random) {
        return nonces.isEmpty() || lostRuns.stream().anyMatch(run()::sharesDirectory)
                ? random
                : run().nextNonce(random);
    }

    void addRun(long nonce) {
        runNumber++;
        add(nonces, nonce);
    }

    /** Records a loss that only a repair ends. If a full record has mixed logs, so may each group that it had no room for. */
    void addLoss(long group) {
        boolean isQueued = losses.putIfAbsent(group, false) == null && losses.size() > LOSSES_MAX;
        if (awaited.containsKey(group) || (isQueued && !awaited.isEmpty())) {
            awaited.put(group, NO_VOLUME);
        }
    }

    /** Keeps the logs of {@code groups} from their states. The volume with {@code marker} ends that loss, unless a group has one already. */
    void await(List<Long> groups, int marker) {
        if (!groups.isEmpty()) { // The earlier losses may fill the record, so they must show that logs are mixed.
            losses.keySet().forEach(group -> awaited.putIfAbsent(group, NO_VOLUME));
        }
        for (long group : groups) {
            losses.putIfAbsent(group, false);
            awaited.putIfAbsent(group, marker);
        }
    }

    /** Whether the group has a loss that only a repair ends. */
    boolean needsRepair(long group) {
        return losses.containsKey(group) && awaited.getOrDefault(group, NO_VOLUME) == NO_VOLUME;
    }

    /** Ends the losses that await one of {@code markers}. */
    void endWaits(IntPredicate markers) {
        Map.copyOf(awaited).forEach((group, marker) -> {
            if (markers.test(marker)) {
                removeLoss(group);
            }
        });
    }

    void removeLoss(long group) {
        losses.remove(group);
        awaited.remove(group);
    }

    void forget(long group) {
        removeLoss(group);
        logs.values().forEach(peer -> peer.durable().remove(group));
    }

    void addLostRun(Run run) {
        if (!lostRuns.contains(run)) {
            add(lostRuns, run);
        }
    }

    private static <T> void add(List<T> runs, T run) {
        runs.add(run);
        if (runs.size() > RUNS_MAX) {
            runs.remove(0);
        }
    }

    /**
     * Records {@code run} for {@code peer}, unless another run has replaced {@code known} meanwhile. If the record is more than half full,
     * drops the peers that have {@code left}. If there is still no room, the peer is not recorded.
     */
    void accept(long peer, Run known, Run run, Set<Long> left) {
        peers.merge(peer, run, (present, next) -> present.equals(known) ? next : present);
        if (peers.size() > PEERS_MAX / 2) {
            peers.keySet().removeAll(left);
        }
        if (peers.size() > PEERS_MAX) {
            peers.remove(peer);
        }
    }
}
