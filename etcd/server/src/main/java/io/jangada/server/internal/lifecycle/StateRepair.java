// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.raftnode.DamagedLog;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.StartException;
import io.jangada.server.config.Bootstrap;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.admission.Restrictions;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.apply.UnknownVersionException;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.Quarantine.Step;
import io.jangada.server.internal.datadir.RebuildSteps;
import io.jangada.server.internal.datadir.StoredMember;
import io.jangada.wal.WalCorruptException;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.internal.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a member gives up its state or its log, and restarts to get the other members': see {@link Quarantine}. A member that is
 * alone gives up nothing. Each method names its thread.
 */
final class StateRepair {
    static final String MISMATCH = "the log and the state do not match: ";
    private static final String RESCUE_OF_DATABASE = ". Without a backup, rescue the database, which may lack the"
            + " latest writes: run jangada snapshot save --data-dir DIR FILE with an empty WAL directory, and"
            + " restore that file";
    private static final Logger LOGGER = LoggerFactory.getLogger(StateRepair.class);

    private final DataDirectory.Identity identity;
    private final boolean rebuilds;
    private final RebuildSteps quarantine;
    private final Restrictions restrictions;
    private final Ending ending;
    /** Guarded by the lock. */
    private boolean isUnreadable;
    /** Used by the apply loop only. */
    private boolean wasNamed;
    /** The starting thread writes it once. */
    private volatile @Nullable MvccStore store;

    /**
     * @param rebuilds whether the member gets the other members' state after a CORRUPT alarm
     * @param restrictions stop the member from serving in the meantime
     */
    StateRepair(DataDirectory.Identity identity, boolean rebuilds, RebuildSteps quarantine,
            Restrictions restrictions, Ending ending) {
        this.identity = identity;
        this.rebuilds = rebuilds;
        this.quarantine = quarantine;
        this.restrictions = restrictions;
        this.ending = ending;
    }

    /**
     * Opens the state. If it is damaged and other members have it too, opens an empty one instead. Starting thread.
     *
     * @param backend opens the database, and reports damage to the consumer that it gets
     * @throws StartException if the state is damaged, and this member knows no other member
     */
    MvccStore open(Function<Consumer<CorruptBackendException>, Backend> backend, long keyCacheBytes)
            throws StartException, IOException {
        MvccStore opened;
        try {
            opened = openOnce(backend, keyCacheBytes);
        } catch (CorruptBackendException damaged) {
            requireOthers(earlierPeerUrls(), damaged);
            LOGGER.error(
                    "the state cannot be read hint=\"the database is corrupt and will be rebuilt automatically; check the disk\"",
                    damaged);
            quarantine.setStateAside(earlierPeerUrls());
            opened = openOnce(backend, keyCacheBytes);
        }
        if (quarantine.step() == Step.REBUILDS
                && storedPeerUrls(opened).containsKey(identity.memberId())) {
            quarantine.end();
        }
        store = opened;
        return opened;
    }

    /**
     * Opens the log. If it is damaged, the other members repair this one. Starting thread.
     *
     * @throws StartException if the log is damaged, and this member is alone
     */
    RaftHost open(RaftHostBuilder host) throws StartException, IOException {
        boolean isAlone = isAlone(peerUrls());
        try {
            return host.damagedLog(isAlone ? DamagedLog.REFUSE : DamagedLog.REJOIN).open();
        } catch (WalCorruptException damaged) {
            throw irreparable(damaged);
        }
    }

    /** Throws unless {@code peerUrls} has another member, whose state can replace the {@code damaged} one. */
    static void requireOthers(Map<Long, List<String>> peerUrls, CorruptBackendException damaged)
            throws StartException {
        if (isAlone(peerUrls)) {
            throw new StartException(
                    "the state is damaged, and this member began alone (as a single-member cluster), so it knows"
                            + " no peer to recover its database from: keep this data directory, and restore a"
                            + " backup into a new one. If the cluster now has other members that accept writes,"
                            + " remove this member and add it again instead ("
                            + damaged.getMessage() + ")",
                    damaged);
        }
    }

    /** The refusal of a member that has a {@code damaged} log, and nobody to replace it. */
    static StartException irreparable(WalCorruptException damaged) {
        return new StartException(
                "the log is damaged, and this member is alone, with no peer to recover from:"
                        + " nothing was changed; keep the data directory, and restore a backup ("
                        + damaged.getMessage() + ")",
                damaged);
    }

    /** The refusal of a member that lacks its log or its state, and knows nobody to replace it. */
    static StartException irreparableMismatch(String why) {
        return irreparableMismatch(why, "");
    }

    private static StartException irreparableMismatch(String why, String lastResort) {
        return new StartException(MISMATCH + why
                + ". This member knows no other member that could repair it, so put the missing files back."
                + " If they are lost and other members accept writes, remove this member and add it again."
                + " Otherwise recover from quorum loss if another member has the data, or restore a backup"
                + lastResort);
    }

    /** Says so if {@code files} have lost their log, or come from different starts. Changes nothing. */
    static Optional<String> lostVolume(StoppedHost files) throws IOException {
        return Stream.concat(files.lostLog().stream(), files.foreignVolume().stream())
                .reduce((log, markers) -> log + ", and " + markers);
    }

    /**
     * Throws if the only voter has {@linkplain #lostVolume lost a volume}. Changes nothing. If it has a learner and no foreign marker, it
     * may wait without its log: its state can then found a new cluster.
     */
    static void requireVolumes(StoppedHost files, DataDirectory.Identity identity)
            throws StartException, IOException {
        Optional<String> lost = lostVolume(files);
        if (lost.isEmpty()) {
            return;
        }
        Optional<String> lostLog = files.lostLog();
        if (lostLog.isPresent() && !files.hadOthers(DataDirectory.GROUP)) {
            if (isAlone(identity.peerUrls()) || files.hasNobodyToRepairIt()) {
                throw irreparableMismatch(lostLog.get(), RESCUE_OF_DATABASE);
            }
        } else if (files.foreignVolume().isPresent() && files.hasNobodyToRepairIt()) {
            throw irreparableMismatch(lost.get());
        }
    }

    /** The same for a log beside an empty data directory, before a first start writes an identity there. */
    static void requireVolumesOfNewMember(ServerConfig config) throws StartException, IOException {
        if (config.initialClusterState() == InitialClusterState.NEW
                && config.bootstrap() instanceof Bootstrap.InitialCluster
                && SegmentNames.hasSegment(new FileDisk(), config.walDir())
                && DataDirectory.isEmpty(config.dataDir())) {
            DataDirectory.Identity identity = DataDirectory.Identity.of(config);
            requireVolumes(StoredMember.host(config, identity), identity);
        }
    }

    static boolean isAlone(Map<Long, List<String>> peerUrls) {
        return peerUrls.size() <= 1;
    }

    private MvccStore openOnce(
            Function<Consumer<CorruptBackendException>, Backend> backend, long keyCacheBytes) {
        Backend rows = backend.apply(this::unreadable);
        try {
            return MvccStore.open(rows, keyCacheBytes);
        } catch (RuntimeException failed) {
            rows.close();
            throw failed;
        }
    }

    /** The peer URLs of all members, by ID: the current ones in the store if there are any, otherwise earlier ones. */
    Map<Long, List<String>> peerUrls() {
        MvccStore present = store;
        return peerUrls(identity, quarantine, present == null ? Map.of() : storedPeerUrls(present));
    }

    private Map<Long, List<String>> earlierPeerUrls() {
        return peerUrls(identity, quarantine, Map.of());
    }

    /** The newest list that has this member: the {@code stored} one, the one from before a rebuild, or the initial one. */
    static Map<Long, List<String>> peerUrls(DataDirectory.Identity identity,
            RebuildSteps quarantine,
            Map<Long, List<String>> stored) {
        return Stream.of(stored, quarantine.peerUrls())
                .filter(urls -> urls.containsKey(identity.memberId())).findFirst()
                .orElse(identity.peerUrls());
    }

    static Map<Long, List<String>> storedPeerUrls(MvccStore store) {
        try (ReadView view = store.view()) {
            return storedPeerUrls(view);
        }
    }

    static Map<Long, List<String>> storedPeerUrls(ReadView view) {
        Map<Long, List<String>> stored = new TreeMap<>();
        Members.all(view).forEach(member -> stored.put(member.getID(),
                member.getRaftAttributes().getPeerUrlsList()));
        return stored;
    }

    /**
     * The state is damaged, as {@code found} reports. Any thread. The first call blocks while it records the repair: so the exceptions that
     * follow do not count as unexpected failures.
     */
    synchronized void unreadable(CorruptBackendException found) {
        if (store == null || isUnreadable) {
            return; // Not open yet: the caller of open() gets the exception.
        }
        isUnreadable = true;
        Map<Long, List<String>> peerUrls;
        try {
            peerUrls = peerUrls();
        } catch (BackendException membersUnreadable) {
            LOGGER.debug(
                    "cannot read the member list from the corrupt database, using the previously known peer URLs",
                    membersUnreadable);
            peerUrls = earlierPeerUrls();
        }
        if (peerUrls.size() <= 1) {
            ending.failed(found);
            return;
        }
        restart(quarantine.step() == Step.UNPROVEN ? Step.DIFFERS : Step.DAMAGED, peerUrls,
                RebuildReason.unreadable(identity.memberId(), found));
    }

    /**
     * Learns whether a CORRUPT alarm is raised for this member. If the alarm is lowered after a rebuild, the member has the same data as
     * the others. Apply loop.
     */
    void named(boolean corrupt) {
        restrictions.setCorrupt(corrupt);
        if (!corrupt && wasNamed && quarantine.step() == Step.UNPROVEN) {
            try {
                quarantine.end();
            } catch (IOException unwritable) {
                throw new UncheckedIOException(unwritable);
            }
            LOGGER.info(
                    "rebuilt from the other members member={} hint=\"its CORRUPT alarm is cleared\"",
                    Long.toHexString(identity.memberId()));
        } else if (corrupt && rebuilds && quarantine.step() == Step.NONE && peerUrls().size() > 1) {
            restart(Step.DIFFERS, peerUrls(), RebuildReason.differs(identity.memberId()));
        }
        wasNamed = corrupt;
    }

    /** The group, which has {@code voterCount} voters here, has stopped with {@code failure}. Node loop; blocks while it records the repair. */
    void stopped(Throwable failure, int voterCount) {
        if (failure instanceof LeftBehindException left && voterCount > 1) {
            // Each history had a majority. Only the operator knows which one is true.
            ending.leave(
                    new StartException(
                            ("member %x may have another history than the leader %x: their logs may"
                                    + " have diverged. That would mean that this member, or a majority of the"
                                    + " members, was started with the wrong data directories. Check each member's"
                                    + " volume, and keep this data directory in place for now. Only if the other"
                                    + " members have your data and accept writes,"
                                    + " move this data directory away and restart this member")
                                    .formatted(identity.memberId(), left.leader().id())));
            return;
        }
        boolean needsSnapshot = failure instanceof UnknownVersionException
                || failure instanceof LargeEntries.TooLargeException;
        if (needsSnapshot && peerUrls().size() > 1) {
            restart(Step.LEFT, peerUrls(),
                    RebuildReason.needsSnapshot(identity.memberId(), failure));
            return;
        }
        if (!(failure instanceof LeftBehindException left)
                || left.leader().addresses().isEmpty()) {
            ending.failed(failure);
            return;
        }
        List<String> own = identity.peerUrls().getOrDefault(identity.memberId(), List.of());
        String scheme = own.stream().anyMatch(url -> url.startsWith("https:"))
                ? "https://"
                : "http://";
        restart(Step.LEFT, Map.of(identity.memberId(), own, left.leader().id(),
                left.leader().addresses().stream().map(at -> scheme + at).toList()),
                RebuildReason.leftBehind(identity.memberId(), left));
    }

    private void restart(Step step, Map<Long, List<String>> peerUrls, RebuildReason why) {
        try {
            quarantine.record(step, peerUrls);
            ending.rebuild(why);
        } catch (IOException unwritable) {
            ending.failed(new UncheckedIOException(unwritable));
        }
    }

    /** The check before the first request has failed: the other members have different data. Server loop. */
    void refused() {
        ending.leave(new StartException("member " + Long.toHexString(identity.memberId())
                + " found data inconsistency with peers, and does not serve clients. To rebuild its data from the"
                + " other members, turn off the initial corruption check, and start this member with --corrupt-member-rebuild."
                + " Alternatively, if the other members accept writes, move its data directory away and restart the member"));
    }
}
