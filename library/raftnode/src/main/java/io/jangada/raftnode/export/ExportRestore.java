// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.export;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.creation.Remains;
import io.jangada.raftnode.log.LogTail;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.sessions.SessionSearch;
import io.jangada.raftnode.snapshots.RestoreMarks;
import io.jangada.raftnode.snapshots.WorkingState;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Starts a group from an export. The caller holds the group's lock, and the group does not run. The methods block. */
public record ExportRestore(GroupData data, long clusterId, RandomGenerator random,
        LogBursts bursts) {

    private static final Logger LOGGER = System.getLogger(ExportRestore.class.getName());
    /** The least gap: 100,000 entries a second need four months to fill it. */
    private static final long GAP_MIN = 1L << 40;
    private static final long GAP_MAX = 1L << 44;

    /**
     * Applies {@code export}, and lets a new group's log begin with the result. One member begins, and the others get its state: so no two
     * members of the group can begin from different exports.
     *
     * <p>The new log begins far beyond the export's end. The old group may have gone on after the export, and its indexes live on outside, as
     * the IDs of sessions for example. A client of such a session must find it expired, and not find another client's. The gap has a random
     * part, because the same export may begin one group after the other.
     *
     * @param isDeclaredNew whether the application has just called {@code declareNew}
     * @return the position of the first snapshot
     */
    public EntryId beginFrom(Path export, GroupConfig config, StateMachine<?> machine,
            boolean isDeclaredNew) throws IOException {
        StateMachine<?> guarded = GuardedMachine.of(machine,
                SessionSearch.in(machine).orElse(null));
        UnaryOperator<Entry> standIn = SessionSearch.standIn(machine);
        if (config.members().size() > 1) {
            throw new IllegalArgumentException(
                    "a group that is restored from an export must start with one"
                            + " member, but GroupConfig.members has "
                            + config.members().size()
                            + ": start the others with GroupStart.JOIN, and add them");
        }
        SnapshotMark first = new ExportFile(data.snapshots().disk(), export)
                .read((head, state) -> firstSnapshot(head, state, config, guarded, standIn,
                        isDeclaredNew));
        data.histories().beginAfter(config.group(), first.id());
        data.writeNow(config.group(), false, first,
                new HardState(first.id().term(), 0, first.index()));
        return first.id();
    }

    private SnapshotMark firstSnapshot(ExportFile.Head head, InputStream exported,
            GroupConfig config, StateMachine<?> machine, UnaryOperator<Entry> standIn,
            boolean isDeclaredNew) throws IOException {
        if (head.clusterId() == clusterId) {
            throw new IllegalArgumentException("the export and this host both have cluster ID "
                    + Long.toHexString(head.clusterId())
                    + ": give the host a new cluster ID, which keeps"
                    + " the old members out of the new group");
        }
        LogTail tail = head.tail().skipping(config, standIn);
        long term = Generations.inFirstRange(tail.last().term());
        if (!hasOnlyLeftovers(config.group(), tail.base().last(), term)) {
            throw Remains.inTheWay(config.group());
        }
        WorkingState<?> working = data.snapshots().maybeAttach(data.stored(config.group()), machine,
                random);
        // A state machine may rely on these two calls coming first.
        boolean isPersistent = machine.isPersistent();
        AppliedState held = machine.recover();
        RestoreMarks marks = data.snapshots().restoreMarks(config.group());
        if (working != null && !marks.hasFirst()) {
            refuseOwnData(config.group(), working.obstacleToFirstLoad(isDeclaredNew));
        } else if (isPersistent && !isReplaceable(held.last(), tail, marks)) {
            refuseOwnData(config.group(), Optional.of("The state machine has applied entry "
                    + held.last()
                    + ". Restore onto empty storage, or move the state machine's files away"));
        }
        marks.setFirst();
        setSnapshotsAside(config.group());
        if (working != null) {
            working.saves().openWithoutLast();
        }
        var saved = new BufferedInputStream(exported);
        saved.mark(1);
        boolean isEmpty = saved.read() < 0;
        saved.reset();
        if (isEmpty && Generations.isEmptyStart(tail.base().last()) && !isPersistent) {
            machine.initialize(tail.base()); // The group had failed before its first snapshot.
        } else {
            machine.restore(tail.base(), saved);
        }
        tail.applyTo(machine, config);
        SnapshotMark first = data.markAlone(term,
                tail.last().index() + random.nextLong(GAP_MIN, GAP_MAX));
        try (StateSnapshot state = machine.snapshot()) {
            data.writeSnapshot(config.group(), first, state);
        }
        LOGGER.log(
                bursts.of(Level.INFO, "restoring group from an export", config.group()),
                "restoring group from an export group=" + config.group()
                        + " oldCluster=" + Long.toHexString(head.clusterId()) + " oldGroup="
                        + head.group() + " oldLast=" + tail.last() + " index=" + first.index());
        return first;
    }

    /* An interrupted attempt leaves a state that the export has too. An empty state has no commands. */
    private static boolean isReplaceable(EntryId held, LogTail tail, RestoreMarks marks)
            throws IOException {
        return held.index() == 0 || Generations.isEmptyStart(held) || (marks.hasFirst()
                && (held.equals(tail.base().last())
                        || tail.entries().stream().anyMatch(entry -> entry.id().equals(held))));
    }

    private static void refuseOwnData(long group, Optional<String> advice) {
        if (advice.isPresent()) {
            throw new IllegalArgumentException("restoring the export into group " + group
                    + " would replace the data of its state machine. " + advice.get());
        }
    }

    /* An interrupted attempt has left them, or an operator has put them back since. */
    private void setSnapshotsAside(long group) throws IOException {
        List<SnapshotStore.Listed> files = data.snapshots().store().list(group);
        if (!files.isEmpty()) {
            SetAside.Folder folder = data.snapshots().setAside().newFolder(group,
                    SetAside.Reason.LEFTOVER);
            for (SnapshotStore.Listed file : files) {
                data.snapshots().move(file, folder);
            }
            LOGGER.log(Level.WARNING, folder.announce("the snapshots of an interrupted restore"));
        }
    }

    /*
     * Any file that no interrupted attempt has left may be the group's last copy. An attempt leaves a snapshot of the new term, and the
     * export's own state as a save. Files at other positions were put there afterwards, or belong to another export.
     */
    private boolean hasOnlyLeftovers(long group, EntryId exported, long term) throws IOException {
        List<EntryId> snapshots = data.remains().snapshotIds(group);
        Optional<EntryId> save = data.snapshots().lastSave(data.stored(group))
                .filter(id -> !Generations.isEmptyStart(id));
        if (!data.snapshots().restoreMarks(group).hasFirst()) {
            return snapshots.isEmpty() && save.isEmpty();
        }
        return snapshots.stream().allMatch(id -> id.term() == term && id.index() >= GAP_MIN)
                && save.filter(id -> Generations.isPastStart(id) && !id.equals(exported)).isEmpty();
    }
}
