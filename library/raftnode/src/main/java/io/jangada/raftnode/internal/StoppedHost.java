// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.log.GroupLoader;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.log.TailEnd;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.MarkerFiles;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.MixedVolumes;
import io.jangada.raftnode.repair.Volumes;
import io.jangada.raftnode.snapshots.OldData;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.raftnode.snapshots.StartCheck;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.HistoryFile;
import io.jangada.raftnode.state.OwnHistory;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.raftnode.storage.StartPlan;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The files of a host that does not run. Immutable. The methods block.
 *
 * @param walDirectory the caller keeps the host from starting
 * @param snapshotDirectory opened as at a start, which deletes incomplete files and renames damaged ones
 * @param stateDirectories the further directories that have the host's marker
 */
public record StoppedHost(Disk disk, WalIdentity identity, Path walDirectory,
        Path snapshotDirectory, List<Path> stateDirectories) {

    /** A host without further directories. */
    public StoppedHost(Disk disk, WalIdentity identity, Path walDirectory, Path snapshotDirectory) {
        this(disk, identity, walDirectory, snapshotDirectory, List.of());
    }

    /** The caller's step between the checks and the first change. */
    public interface Decision {
        /** Records durably that the member leaves its peers, and that {@link #makeSoleVoter} must be repeated until it has returned. */
        void record() throws IOException;
    }

    /** Whether this member took itself for the only voter of a group, when it last ran. Then a start refuses a damaged log. Changes nothing. */
    public boolean isOnlyVoter() throws IOException {
        return AddressFile.anyOfOnlyVoter(disk, HostFile.PEERS.beside(snapshotDirectory));
    }

    /**
     * Whether a start would conclude from the log that no peer can repair this member, as {@link GroupLoader} does. Reads the whole log, and
     * changes nothing.
     *
     * @param listsOnlyItself whether the group's configuration names no other member
     * @return empty if the log ends before {@code appliedIndex}: then the state knows the members better
     */
    public Optional<Boolean> isAloneByLog(long group, long appliedIndex, boolean listsOnlyItself)
            throws IOException {
        Optional<StoredGroup> found = readLog(group)
                .filter(stored -> stored.lastIndex() >= appliedIndex);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        StoredGroup log = found.get();
        long self = identity.memberId();
        return Optional.of(OnlyVoter.isByLog(self, log)
                || (listsOnlyItself && OnlyVoter.is(self, log.mark().confState())
                        && OnlyVoter.otherVoters(self, log).size() < 2));
    }

    /** Says so if the host has run before, but has no segment of a log. Changes nothing. */
    public Optional<String> lostLog() throws IOException {
        return volumes().lostLog();
    }

    /** Says so if the directories have different markers. Changes nothing. */
    public Optional<String> foreignVolume() throws IOException {
        return volumes().mismatch().map(why -> why + ". " + Volumes.ADVICE);
    }

    /** Whether the files that are left show a group in which this member alone votes. Reads the whole log, and changes nothing. */
    public boolean hasNobodyToRepairIt() throws IOException {
        return volumes().showOnlyVoter(WalConfig.DEFAULT);
    }

    /** Whether {@code group} had other members, such as learners, after its last change. Changes nothing. */
    public boolean hadOthers(long group) {
        return new AddressFile(disk, HostFile.PEERS.beside(snapshotDirectory), group).read()
                .stream().anyMatch(one -> one.id() != identity.memberId());
    }

    /** See {@link Volumes#stampEmpty}. For a caller that opens its state before the host. */
    public void stampEmptyDirectories() throws IOException {
        volumes().stampEmpty();
    }

    /** Ties the directories with a new marker, once a tool has written or chosen the member's data. */
    public void mark(long random) throws IOException {
        volumes().replaceMarker(random);
    }

    /** Whether {@code name} is the name of a marker's file. */
    public static boolean isMarker(String name) {
        return MarkerFiles.isMarker(name);
    }

    /** Lets the first write after the entry {@code last} draw a new history ID, once a tool has written the log of {@code group}. */
    public void beginHistory(long group, EntryId last) throws IOException {
        new HistoryFile(disk, walDirectory, identity).beginAfter(group, last);
    }

    /** Gives the marker of {@code from} to {@code emptied}, whose content the member itself has set aside. */
    public static void copyMarker(Disk disk, Path from, Path emptied) throws IOException {
        new MarkerFiles(disk, from).copyTo(emptied);
    }

    private Volumes volumes() {
        return new Volumes(disk, identity, walDirectory, snapshotDirectory, stateDirectories);
    }

    /**
     * Whether this member has recorded that it lost data of {@code group}, and no leader has repaired it since. Changes nothing.
     *
     * @throws IOException if the disk fails, or the record is another member's
     */
    public boolean awaitsRepair(long group) throws IOException {
        return MemberFile.hasStoredLoss(disk, HostFile.MEMBER.in(walDirectory), identity,
                group) || (volumes().lossMark().exists() && !hasLog(group));
    }

    /** Whether this member {@linkplain #awaitsRepair awaits a repair}, and its new log has no more than the group's bootstrap. Changes nothing. */
    public boolean hasLostAll(long group) throws IOException {
        long lastIndex = readLog(group).map(StoredGroup::lastIndex).orElse(0L);
        // In this order: the rescue of an intact log must not depend on the member's record.
        return lastIndex <= Generations.BOOTSTRAP.index() && awaitsRepair(group);
    }

    /**
     * Reads the whole log, and changes nothing.
     *
     * @return whether it has an entry of {@code group}
     * @throws IOException as {@link Wal#open}
     */
    public boolean hasLog(long group) throws IOException {
        return readLog(group).filter(log -> log.lastIndex() > 0).isPresent();
    }

    /**
     * Why a start would find that the log does not fit a state at {@code applied}. Reads the whole log, and changes nothing. So it
     * opens no snapshot, and assumes that an existing one closes a gap.
     *
     * @throws IOException as {@link Wal#open} and {@link LogMatching#require}
     */
    public Optional<String> mismatch(long group, EntryId applied) throws IOException {
        Optional<StoredGroup> log = readLog(group);
        if (log.isPresent()) {
            LogMatching.require(log.get(), applied);
        }
        long appliedIndex = applied.index();
        long lastIndex = log.map(StoredGroup::lastIndex).orElse(0L);
        if (appliedIndex > lastIndex) {
            return Optional.of("the state has applied entry " + appliedIndex + ", but the log in "
                    + walDirectory + " ends at entry " + lastIndex);
        }
        if (lastIndex == 0) {
            return lostLog();
        }
        boolean hasSnapshot = HostFile.SNAPSHOT.isIn(disk, snapshotDirectory);
        return log.map(stored -> stored.mark().id())
                .filter(mark -> appliedIndex < mark.index() && !Generations.isEmptyStart(mark)
                        && !hasSnapshot)
                .map(mark -> "the log starts after entry " + mark.index()
                        + ", but the state has applied only entry " + appliedIndex);
    }

    private Optional<StoredGroup> readLog(long group) throws IOException {
        return disk.list(walDirectory).isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Wal.readLazily(disk, walDirectory, WalConfig.DEFAULT, identity, group));
    }

    /**
     * Throws unless the member has an intact log, or knows that its state at {@code appliedIndex} is all that it has. Changes nothing:
     * opening would create a log, and so hide from the next start that the member has lost it.
     */
    public void requireLog(long group, long appliedIndex) throws IOException {
        if ((!hasLog(group) || hasLostAll(group)) && !hasOnlyState(group, appliedIndex)) {
            throw new IOException("the member has no log in " + walDirectory
                    + "; check that this is the member's WAL directory");
        }
        requireOwnVolumes(group);
    }

    /* Without the recorded loss, the directory of the log may only be the wrong one. */
    private boolean hasOnlyState(long group, long appliedIndex) throws IOException {
        return appliedIndex > Generations.BOOTSTRAP.index()
                && readLog(group).filter(log -> log.lastIndex() < appliedIndex).isPresent()
                && awaitsRepair(group);
    }

    /** Throws if {@code group} has entries that may not belong to the snapshots and the state. Changes nothing. */
    public void requireOwnVolumes(long group) throws IOException {
        Optional<String> foreign = foreignVolume();
        boolean isMixed = foreign.isPresent() || MixedVolumes.hasMixedLog(volumes(), group);
        if (isMixed && readLog(group).filter(LossScope::hasEntries).isPresent()) {
            throw new IOException(foreign.orElse("the log in " + walDirectory
                    + " does not belong to this member's state, and the repair has not finished:"
                    + " use a different member's data"));
        }
    }

    /**
     * Recovers {@code machine} as a start would, and then applies the rest of the group's log, {@linkplain LogTail committed or not}. Works
     * on the caller's thread. Afterwards the machine's state must never run in the old group again, which may replace those entries.
     *
     * @return its last entry has index 0 if the member has nothing of the group
     * @throws IOException if the disk fails, the log is damaged, or the log contradicts the state or begins beyond it
     */
    public GroupExport applyWholeLog(long group, StateMachine<?> machine) throws IOException {
        GroupConfig config = configAlone(group);
        StoredGroup stored = Wal.readLazily(disk, walDirectory, WalConfig.DEFAULT, identity, group);
        try (SnapshotStore snapshots = openSnapshots()) {
            TailEnd end = readTail(config, plan(config, machine, snapshots, stored), stored, true,
                    page -> page.applyTo(machine, config));
            var history = new OwnHistory(group, new HistoryFile(disk, walDirectory, identity));
            history.read(stored, 0);
            return new GroupExport(end.state().last(), end.uncommittedCount(),
                    history.id().number());
        }
    }

    /* A start leaves a log as it is if it ends before the state. The state then has all that this member can offer. */
    private static TailEnd readTail(GroupConfig config, StartPlan plan, StoredGroup log,
            boolean mayUseStateAlone, Consumer<LogTail> reader) throws IOException {
        if (mayUseStateAlone && plan.step() == StartPlan.Step.WAIT
                && plan.held().index() > log.lastIndex()) {
            plan.loading().run();
            return new TailEnd(plan.held(), 0);
        }
        return TailEnd.read(GroupLoader.stopped(config, plan, log), log, reader);
    }

    /**
     * Makes this member the only member of its group, without a quorum. It commits the whole log, and then changes that remove the other
     * members (etcd: CreateConfigChangeEnts). etcd first drops the entries that it does not know to be committed; {@link LogTail} says why
     * they must stay. The next start applies all of this like any committed entries.
     *
     * <p>The log then differs from the other members' logs. The caller must keep those members away for good. For a host with one group, and a
     * persistent state machine. May be repeated, also after a failure or a crash.
     *
     * @param config of the log, as the member uses it
     * @return the number of commands and changes that the member had not known to be committed
     * @throws IOException if the disk fails, or the member cannot go on alone. Before {@code decision}, this method changes only what a
     *     start would change
     */
    public long makeSoleVoter(WalConfig config, long group, StateMachine<?> machine,
            Decision decision) throws IOException {
        long appliedIndex = machine.recover().index();
        requireLog(group, appliedIndex);
        boolean hasOnlyState = hasOnlyState(group, appliedIndex);
        try (Wal wal = Wal.openLazily(disk, walDirectory, config, identity, Runnable::run);
                SnapshotStore snapshots = openSnapshots()) {
            long self = identity.memberId();
            StoredGroup log = wal.group(group);
            GroupConfig alone = configAlone(group);
            TailEnd end = readTail(alone, plan(alone, machine, snapshots, log), log, hasOnlyState,
                    _ -> {});
            EntryId last = end.state().last();
            long term = Math.max(log.hardState().term(), last.term()) + 1;
            List<Entry> changes = entries(changes(end.state().confState(), self), term,
                    last.index());

            SnapshotDirectory directory = directory(snapshots);

            decision.record();
            if (last.index() > log.lastIndex()) { // Before the loss goes, which allows this step.
                new OldData(directory, log, identity, config, null, () -> false)
                        .setAside(LossScope.hasEntries(log), null)
                        .ifPresent(folder -> announce(folder, "a log that ends before the state"));
                wal.reset(group);
                wal.mark(group, new SnapshotMark(last, end.state().confState()));
                wal.append(group, new HardState(term - 1, 0, last.index()), List.of());
                wal.force();
            }
            forgetLosses();
            var bindings = new Bindings(group, new BindingsFile(disk, walDirectory, identity));
            bindings.clear(new EntryId(term, last.index()),
                    AppliedMembership.ids(end.state().confState()));
            bindings.save();
            beginHistory(group, changes.isEmpty() ? last : changes.getLast().id());
            if (snapshots.hasAfter(group, last.index())
                    && snapshots.newest(group).filter(file -> file.id().index() > last.index())
                            .isPresent()) { // The old leader sent it, and this member never installed it.
                SetAside.Folder folder = directory.setAside().newFolder(group,
                        SetAside.Reason.UNMATCHED);
                directory.moveAll(folder);
                announce(folder, "the snapshots, because the newest is ahead of the log");
            }
            wal.append(group, new HardState(term, 0, last.index() + changes.size()), changes);
            wal.force();
            return end.uncommittedCount();
        }
    }

    private StartPlan plan(GroupConfig config, StateMachine<?> machine, SnapshotStore snapshots,
            StoredGroup log) throws IOException {
        return new StartCheck(config, log, directory(snapshots), machine, null, null, true, null)
                .plan();
    }

    private SnapshotDirectory directory(SnapshotStore snapshots) {
        return new SnapshotDirectory(snapshots, disk, identity.clusterId(), Runnable::run);
    }

    private static void announce(SetAside.Folder folder, String what) {
        System.getLogger(StoppedHost.class.getName()).log(Level.WARNING, folder.announce(what));
    }

    private GroupConfig configAlone(long group) {
        return GroupConfig.builder(group, GroupStart.JOIN,
                List.of(new Member(identity.memberId(), List.of()))).build();
    }

    private SnapshotStore openSnapshots() throws IOException {
        return SnapshotStore.open(disk, snapshotDirectory, identity, 1);
    }

    /* A learner becomes a voter first, since no change may remove the last voter. */
    private static List<ConfChange> changes(ConfState members, long self) throws IOException {
        List<Long> all = Stream.of(members.voters(), members.learners(), members.learnersNext())
                .flatMap(List::stream).toList();
        if (!all.contains(self)) {
            throw new IOException(
                    ("member %x is not part of the latest membership in its own log: %s. Force the new cluster on"
                            + " a current member instead. If none survives, see docs/server/troubleshooting.md."
                            + " This member's data is missing all writes made after its removal")
                            .formatted(self, members));
        }
        List<ConfChange> changes = new ArrayList<>();
        if (members.isJoint()) {
            changes.add(change(List.of()));
        }
        if (!members.voters().contains(self)) {
            changes.add(change(List.of(new ConfChangeSingle(ConfChangeType.ADD_NODE, self))));
        }
        Stream.concat(all.stream(), members.votersOutgoing().stream()).distinct()
                .filter(id -> id != self).forEach(id -> changes.add(
                        change(List.of(new ConfChangeSingle(ConfChangeType.REMOVE_NODE, id)))));
        return changes;
    }

    private static ConfChange change(List<ConfChangeSingle> steps) {
        return new ConfChange.V2(ConfChangeTransition.AUTO, steps, Bytes.EMPTY);
    }

    private static List<Entry> entries(List<ConfChange> changes, long term, long lastIndex) {
        List<Entry> entries = new ArrayList<>();
        for (ConfChange change : changes) {
            entries.add(new Entry(term, lastIndex + 1 + entries.size(), change.entryType(),
                    ConfChangeCodec.encode(change)));
        }
        return entries;
    }

    /* The member's record may hold a loss, and only the old peers could end the recovery from it. */
    private void forgetLosses() throws IOException {
        HostFile.MEMBER.file(disk, walDirectory).delete();
    }
}
