// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.recovery;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.host.Fields;
import io.jangada.wal.WalIdentity;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What a data directory remembers beside the log. {@link MemberFile} changes one copy on the WAL loop, and publishes others to read. */
public final class MemberRecord {
    /** The name of its file, in the directory of the log. */
    public static final String FILE = "member";
    /** Of the format, which the file around the record says. */
    public static final int VERSION = 1;
    /** A slot that holds any record. */
    public static final int SLOT_BYTES = 72 << 10;
    public static final int PEERS_MAX = 512;
    /** Of own runs, and of lost ones: one more takes the place of the oldest. */
    static final int RUNS_MAX = 256;
    /** A record that names so many groups means all of them. The others are named as these recover. */
    static final int LOSSES_MAX = 512;
    /** Each peer has an equal part: its groups with the lowest numbers. */
    static final int LOGS_MAX = 1_000;

    /** By group, the term and the commit index that a peer has reported in {@code run}. */
    record Logs(Run run, Map<Long, EntryId> durable) {}

    final WalIdentity identity;
    private long number;
    /** Of the last runs, the present one last. */
    private final List<Long> nonces;
    /** The last run of each peer that this member has accepted. */
    final Map<Long, Run> peers;
    /** The groups that have lost data, the oldest loss first, and whether this member was a voter there. */
    final Map<Long, Boolean> losses;
    /** Runs that a peer knew and this directory did not. Their loss is recorded, so they are no news from the next peer. */
    final List<Run> lostRuns;
    final Map<Long, Logs> logs;

    /** Reads what {@link #encode} wrote; throws BufferUnderflowException if {@code content} is something else. */
    MemberRecord(Bytes content) {
        ByteBuffer source = content.asByteBuffer();
        identity = new WalIdentity(source.getLong(), source.getLong());
        number = source.getLong();
        nonces = Fields.list(source, RUNS_MAX, source::getLong);
        peers = Fields.map(source, PEERS_MAX, () -> Run.read(source));
        losses = new LinkedHashMap<>(
                Fields.map(source, LOSSES_MAX, () -> Fields.flag(skipUnused(source))));
        lostRuns = Fields.list(source, RUNS_MAX, () -> Run.read(skipUnused(source)));
        logs = Fields.map(source, PEERS_MAX, () -> new Logs(Run.read(source),
                Fields.map(source, LOGS_MAX, () -> Fields.id(source))));
        if (source.hasRemaining()) {
            throw new BufferUnderflowException();
        }
    }

    /* The format has room for a loss's token, and for a lost run's group. Earlier versions wrote them. */
    private static ByteBuffer skipUnused(ByteBuffer source) {
        source.getLong();
        return source;
    }

    /** Of a directory in which nothing was ever started: no run, and five empty collections. */
    static MemberRecord blank(WalIdentity identity) {
        return new MemberRecord(Bytes.copyOf(ByteBuffer.allocate(3 * Long.BYTES + 5 * Integer.BYTES)
                .putLong(identity.clusterId()).putLong(identity.memberId()).clear()));
    }

    Bytes encode() {
        ByteBuffer target = ByteBuffer.allocate(SLOT_BYTES);
        target.putLong(identity.clusterId()).putLong(identity.memberId()).putLong(number);
        Fields.put(target, nonces, target::putLong);
        Fields.put(target, peers, run -> run.put(target));
        Fields.put(target, Fields.first(losses, LOSSES_MAX),
                wasVoter -> Fields.put(target.putLong(0), wasVoter));
        Fields.put(target, lostRuns, run -> run.put(target.putLong(0)));
        int part = LOGS_MAX / Math.clamp(logs.size(), 1, PEERS_MAX);
        Fields.put(target, Fields.first(logs, PEERS_MAX), peer -> {
            peer.run().put(target);
            Fields.put(target, Fields.first(new TreeMap<>(peer.durable()), part),
                    id -> Fields.put(target, id));
        });
        return Bytes.copyOf(target.flip());
    }

    /** The present run. */
    public Run run() {
        return new Run(number, nonces.getLast());
    }

    /** Whether {@code run} ran on this directory, or its loss is recorded. A run that is too old to tell counts as remembered. */
    boolean remembers(Run run) {
        long ago = number - run.number();
        boolean ranHere = ago >= nonces.size()
                ? nonces.size() == RUNS_MAX
                : ago >= 0 && nonces.get((int) (nonces.size() - 1 - ago)) == run.nonce();
        return ranHere || lostRuns.contains(run) || run.equals(Run.NONE);
    }

    void addRun(long nonce) {
        number++;
        add(nonces, nonce);
    }

    void addLostRun(Run run) {
        if (!lostRuns.contains(run)) {
            add(lostRuns, run);
        }
    }

    private static <T> void add(List<T> runs, T run) {
        runs.add(run);
        if (runs.size() > RUNS_MAX) {
            runs.removeFirst();
        }
    }

    /** Replaces {@code known} by {@code run}, unless another run was faster. From half of the limit on, the peers that have {@code left} make room. */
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
