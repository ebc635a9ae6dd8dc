// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import io.jangada.api.membership.Member;
import io.jangada.mvcc.HistoryImport;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.StartException;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.RestoredCluster;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.etcdfiles.Deletions;
import io.jangada.server.internal.etcdfiles.EntryRefusedException;
import io.jangada.server.internal.etcdfiles.EtcdEntries;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import io.jangada.server.internal.etcdfiles.ImportedMembers;
import io.jangada.server.internal.etcdfiles.KnownMembers;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.server.internal.etcdfiles.StoredCluster;
import io.jangada.server.internal.etcdfiles.UnknownMembersException;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A stopped member of etcd, read from its database and its log. It writes the state and the log of a member that has the same ID in the
 * same cluster. Entries that are in etcd's log but not yet in its database go into the new log, with etcd's meaning ({@link EtcdEntries}). It changes none of etcd's files. For one
 * thread.
 */
final class EtcdMember implements AutoCloseable {
    private static final String START_ETCD = ". Start etcd on this directory once more, so that it updates its"
            + " database. Then stop etcd with SIGTERM, and retry the import. etcd may need a quorum to update its"
            + " database: see \"The imported members\" in docs/server/moving.md";
    /** The version of an imported state: the first whose program can read its origin. It must be the same in all later releases. */
    private static final int IMPORTED_VERSION = 4;

    private final Path dataDir;
    private final SnapshotFile database;
    private final StoredCluster cluster;
    private final EtcdLog log;
    private final EtcdEntries converter;
    /** The entries for the new log. */
    private final List<Entry> entries = new ArrayList<>();

    private EtcdMember(ServerConfig config, SnapshotFile database, Path file)
            throws StartException, IOException {
        Path walDir = config.walDir().toAbsolutePath();
        this.dataDir = config.dataDir().toAbsolutePath();
        this.database = database;
        StoredCluster stored = database.cluster();
        boolean isUnwritten = stored.applied().index() == 0 && stored.members().isEmpty();
        StoredCluster recorded = isUnwritten ? founded(walDir) : stored;
        this.log = EtcdLog.read(walDir, recorded.applied().index());
        checkDatabase(recorded.applied());
        KnownMembers known = isUnwritten
                ? new KnownMembers(recorded)
                : inRaft(recorded, file, walDir);
        this.cluster = known.cluster();
        this.converter = new EtcdEntries(config, known);
        checkOwnMember();
        for (Entry etcds : log.entries()) {
            try {
                entries.add(converter.convert(etcds, shifted(etcds.index())));
            } catch (EntryRefusedException refusal) {
                throw refused(etcds, refusal);
            }
        }
    }

    /**
     * Opens etcd's database, and reads its log.
     *
     * @param config has the directories and the flags with which etcd ran
     * @throws StartException if the member cannot be imported
     * @throws IOException if data is missing or damaged, or the disk fails
     */
    static EtcdMember open(ServerConfig config, Path database)
            throws StartException, IOException {
        SnapshotFile file = SnapshotFile.open(database);
        try {
            return new EtcdMember(config, file, database);
        } catch (StartException | IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    /* If etcd was killed right after its first start, even the first members are only in the log. */
    private StoredCluster founded(Path walDir) throws StartException, IOException {
        try {
            StoredCluster founded = EtcdEntries.founded(EtcdLog.read(walDir, 0).entries());
            if (founded.members().isEmpty()) {
                throw refused("has no members yet" + START_ETCD);
            }
            return founded;
        } catch (EntryRefusedException refusal) {
            throw refused(
                    "cannot be imported, because its log starts with " + refusal.getMessage());
        }
    }

    private void checkDatabase(EntryId applied) throws StartException {
        if (applied.term() == 0) {
            throw refused(
                    "is older than 3.5, so it cannot be imported in place: save a snapshot with that etcd,"
                            + " and restore that snapshot"
                            + " (jangada snapshot restore)");
        }
        if (log.snapshotIndex() > applied.index()) {
            throw refused("has a snapshot of index " + log.snapshotIndex()
                    + ", but its database is only at index " + applied.index() + START_ETCD);
        }
    }

    private KnownMembers inRaft(StoredCluster recorded, Path file, Path walDir)
            throws StartException, IOException {
        try {
            return ImportedMembers.read(recorded, file, walDir);
        } catch (UnknownMembersException unknown) {
            String remedy = unknown instanceof UnknownMembersException.ShortLog
                    ? START_ETCD
                    : ". Save a snapshot with etcd, and restore it on every member (jangada snapshot restore)";
            throw refused("does not show who its members are: " + unknown.getMessage() + remedy);
        }
    }

    private void checkOwnMember() throws StartException {
        if (cluster.removed().contains(log.memberId())) {
            throw new StartException(StartErrors.removedLine(log.memberId()));
        }
        if (cluster.members().stream().noneMatch(one -> one.getID() == log.memberId())) {
            throw refused("has a database that does not list its own member ID "
                    + Long.toHexString(log.memberId())
                    + START_ETCD);
        }
    }

    private StartException refused(Entry entry, EntryRefusedException refusal) {
        return refused("has an entry " + entry.index()
                + " that its database lacks. The import cannot apply this"
                + " log entry, because it contains "
                + refusal.getMessage() + START_ETCD);
    }

    private StartException refused(String why) {
        return new StartException("the etcd in data directory " + dataDir + " " + why);
    }

    /** The IDs of the cluster and the member, and where the members are. A directory from {@code etcdutl snapshot restore} counts as restored. */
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
                        : Origin.imported(log, lastTerm(), founders(),
                                new SecureRandom().nextLong()));
    }

    private long lastTerm() {
        return entries.isEmpty() ? cluster.applied().term() : entries.getLast().term();
    }

    /** The voters at the end of etcd's log. */
    private List<Long> founders() {
        return converter.members().stream().filter(one -> !one.getRaftAttributes().getIsLearner())
                .map(Member::getID).toList();
    }

    /**
     * Writes the content of etcd's database into {@code store}, which is empty.
     *
     * @throws StartException if an entry of the log deletes more of these keys than the heap can hold
     */
    void writeState(MvccStore store) throws StartException, IOException {
        HistoryImport into = store.importHistory();
        RestoredCluster.write(into, applied(), cluster.members(), cluster.removed());
        if (!isRestored(cluster, log)) {
            into.putMeta(AppliedRecord.NAME, AppliedRecord.encode(applied(), IMPORTED_VERSION));
        }
        database.restore(into, RevisionBump.NONE);
        try (ReadView view = store.view()) {
            Deletions deletions = new Deletions(view, Runtime.getRuntime().maxMemory() / 2);
            for (Entry etcds : log.entries()) {
                try {
                    converter.check(etcds, deletions);
                } catch (EntryRefusedException refusal) {
                    throw refused(etcds, refusal);
                }
            }
        }
    }

    /** Writes the entries that etcd's database lacks into {@code wal}, which is empty. The caller forces it. */
    void writeLog(Wal wal) throws IOException {
        AppliedState at = applied();
        wal.mark(DataDirectory.GROUP, new SnapshotMark(at.last(), at.confState()));
        wal.append(DataDirectory.GROUP, hardState(at, log), entries);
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
                ? RestoredMember.BEGINNING
                : new EntryId(applied.term(), shifted(applied.index()));
    }

    /** Whether etcdutl has restored the directory, and etcd has not run on it since. */
    private static boolean isRestored(StoredCluster cluster, EtcdLog log) {
        EntryId applied = cluster.applied();
        return applied.term() == 1 && applied.index() == cluster.members().size()
                && log.snapshotIndex() == applied.index() && log.entries().isEmpty();
    }

    private static long shifted(long index) {
        return RestoredMember.BEGINNING.index() + index;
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
