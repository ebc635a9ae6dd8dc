// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.HistoryImport;
import io.jangada.mvcc.MvccStore;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.server.apply.RestoredCluster;
import io.jangada.server.backup.EtcdLog;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotFile;
import io.jangada.server.backup.StoredCluster;
import io.jangada.server.internal.Origin;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A stopped member of etcd, read from its database and its log. It writes the state and the log of a member that has the same ID in the
 * same cluster. Entries that are in etcd's log but not yet in its database go into the new log. It changes none of etcd's files. For one
 * thread.
 */
final class EtcdMember implements AutoCloseable {
    private static final String START_ETCD = ": start etcd on the directory once more, stop it with SIGTERM, and try again";

    private final Path dataDir;
    private final SnapshotFile database;
    private final StoredCluster cluster;
    private final EtcdLog log;

    private EtcdMember(Path dataDir, SnapshotFile database, Path walDir)
            throws StartException, IOException {
        this.dataDir = dataDir;
        this.database = database;
        this.cluster = database.cluster();
        this.log = EtcdLog.read(walDir, cluster.applied().index());
        check();
    }

    /**
     * Opens etcd's database, and reads its log.
     *
     * @param dataDir the directory that a refusal names
     * @throws StartException if the member cannot be imported
     * @throws IOException if data is missing or damaged, or the disk fails
     */
    static EtcdMember open(Path dataDir, Path database, Path walDir)
            throws StartException, IOException {
        SnapshotFile file = SnapshotFile.open(database);
        try {
            return new EtcdMember(dataDir, file, walDir);
        } catch (StartException | IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    private void check() throws StartException {
        String own = Long.toHexString(log.memberId());
        if (cluster.removed().contains(log.memberId())) {
            throw new StartException(Ending.removedLine(log.memberId()));
        }
        if (cluster.applied().term() == 0 || cluster.members().isEmpty()) {
            throw refused("is older than 3.5: save a snapshot with it, and restore that snapshot"
                    + " (jangada snapshot restore)");
        }
        if (cluster.members().stream().noneMatch(one -> one.getID() == log.memberId())) {
            throw refused("has a database without its member " + own + START_ETCD);
        }
        if (log.snapshotIndex() > cluster.applied().index()) {
            throw refused("has a snapshot of index " + log.snapshotIndex()
                    + " that its database lacks, which is at " + cluster.applied().index()
                    + START_ETCD);
        }
        for (Entry entry : log.entries()) {
            if (entry.type() != EntryType.NORMAL) {
                throw refused("has a change of the members at index " + entry.index()
                        + " that its database lacks" + START_ETCD);
            }
        }
    }

    private StartException refused(String why) {
        return new StartException("the etcd in data directory " + dataDir + " " + why);
    }

    /** The IDs of the cluster and the member, and where the members are. A directory from {@code etcdutl snapshot restore} begins a new cluster. */
    DataDirectory.Identity identity() throws IOException {
        Map<Long, List<String>> urls = new TreeMap<>();
        Map<Long, String> names = new TreeMap<>();
        for (Member one : cluster.members()) {
            urls.put(one.getID(), one.getRaftAttributes().getPeerUrlsList());
            names.put(one.getID(), one.getMemberAttributes().getName());
        }
        return new DataDirectory.Identity(log.clusterId(), log.memberId(), urls, names)
                .with(isRestored(cluster, log)
                        ? Origin.restored(database.status(), RevisionBump.NONE, urls.keySet())
                        : Origin.PLAIN);
    }

    /** Writes the content of etcd's database into {@code store}, which is empty. */
    void writeState(MvccStore store) throws IOException {
        HistoryImport into = store.importHistory();
        RestoredCluster.write(into, applied(), cluster.members(), cluster.removed());
        database.restore(into, RevisionBump.NONE);
    }

    /** Writes the entries that etcd's database lacks into {@code wal}, which is empty. The caller forces it. */
    void writeLog(Wal wal) throws IOException {
        AppliedState at = applied();
        wal.mark(EtcdServer.GROUP, new SnapshotMark(at.last(), at.confState()));
        wal.append(EtcdServer.GROUP, hardState(at, log),
                log.entries().stream().map(EtcdMember::shifted).toList());
    }

    private AppliedState applied() {
        return new AppliedState(mark(cluster, log), confState(cluster));
    }

    private static ConfState confState(StoredCluster cluster) {
        return new ConfState(ids(cluster, false), ids(cluster, true), List.of(), List.of(), false);
    }

    private static List<Long> ids(StoredCluster cluster, boolean learners) {
        return cluster.members().stream()
                .filter(one -> one.getRaftAttributes().getIsLearner() == learners)
                .map(Member::getID).sorted().toList();
    }

    /**
     * The entry before the first one in the new log. Its index is higher than etcd's by a constant, which is the same on all members. If a
     * member is then started with an empty directory by mistake, it cannot take this log for its own.
     */
    private static EntryId mark(StoredCluster cluster, EtcdLog log) {
        EntryId applied = cluster.applied();
        return isRestored(cluster, log)
                ? Restoration.BEGINNING
                : new EntryId(applied.term(), shifted(applied.index()));
    }

    /** Whether etcdutl has restored the directory, and etcd has not run on it since. */
    private static boolean isRestored(StoredCluster cluster, EtcdLog log) {
        EntryId applied = cluster.applied();
        return applied.term() == 1 && applied.index() == cluster.members().size()
                && log.snapshotIndex() == applied.index() && log.entries().isEmpty();
    }

    /* The command has the same encoding in both logs. The first entry of a leader is empty. */
    private static Entry shifted(Entry etcds) {
        long index = shifted(etcds.index());
        return etcds.data().isEmpty()
                ? new Entry(etcds.term(), index, EntryType.NORMAL, Bytes.EMPTY)
                : new Command(etcds.term(), index, etcds.data()).entry();
    }

    private static long shifted(long index) {
        return Restoration.BEGINNING.index() + index;
    }

    /** The hard state for the new log. It keeps etcd's vote: if a member voted twice in a term, that term could have two leaders. */
    static HardState hardState(AppliedState at, EtcdLog log) {
        long term = Math.max(log.term(), at.last().term());
        return new HardState(term, log.term() == term ? log.vote() : 0,
                Math.clamp(shifted(log.commit()), at.index(), at.index() + log.entries().size()));
    }

    @Override
    public void close() throws IOException {
        database.close();
    }
}
