// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.protocol.internal.FirstTerm;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.LogMatching;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import io.jangada.raftnode.state.ReceivedSnapshot;
import io.jangada.raftnode.storage.StartPlan;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotStore.Listed;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a group's log with its snapshots, its saves and the application's data, and decides how the group starts. The check loads and
 * deletes nothing. It only renames a corrupt stream, and copies data that a restore would replace.
 *
 * <p>The log is the authority: a snapshot never replaces it, and counts only if the log has its last entry. The first row that applies decides:
 *
 * <pre>
 * the disk shows                                                  the member
 * an initial state, beside a log that has not restored its own    waits: that state is from another creation
 * a state or a save, whose last entry the log has                 resumes with it
 * a state or a save that contradicts the log                      refuses to start, or waits if it has a loss
 * a state, a save or a snapshot of its own beyond the log         waits: its log is lost or outdated
 * data before the log's start, and no unfinished restore          waits: that storage is outdated or foreign
 * data before the log's start, and an unfinished restore          repeats the restore after a copy; waits without space
 * a snapshot whose last entry the log has                         restores it
 * a log that begins after a state that is missing                 waits
 * a log that begins empty                                         replays it
 * no log                                                          founds the group, or joins it
 * </pre>
 *
 * A member that does not wait sets all other snapshots aside. A member that waits leaves them all.
 *
 * <p>The rows about a creation and a restore apply to {@linkplain #hasUnmarkedState unmarked storage}. They rely on stored facts:
 * {@link FirstTerm#created} and the {@link RestoreMarks}. Release 0.7.0 marks only the restore of an export. If it has left another restore
 * unfinished, the member waits too, and a leader repairs it. A mark does not tell which database the restore was meant to replace, so
 * only a copy makes that restore safe.
 *
 * <p>The files of a {@code DirectoryState} have no position. So only a save or a log entry shows that they are this log's working copy.
 * Without either, they may be the last copy of a group whose log is lost, or a database that never belonged to a group. The member then
 * waits, unless {@link WorkingState#obstacleToFirstLoad} finds nothing to lose.
 *
 * <p>Belongs to the thread that starts the group. The methods block.
 */
public final class StartCheck {
    private final GroupConfig config;
    private final StoredGroup log;
    private final SnapshotStore store;
    private final StateMachine<?> machine;
    private final @Nullable WorkingState<?> working;
    private final @Nullable FileSets transfers;
    private final @Nullable Host host;
    private final boolean marksState;
    private final RestoreMarks restoreMarks;
    private final EntryId mark;
    private final long lastIndex;
    /** The intact streams from the log's mark on, and the older ones of a later term, if the log lacks their last entries. */
    private final List<Listed> unmatched = new ArrayList<>();
    private final StateLoader loader;
    private boolean hasUnusedState;

    /**
     * What an open host knows about the group.
     *
     * @param isDeclaredNew whether the application has just called {@code declareNew}
     * @param hasGroups whether the log has other groups
     * @param mayHaveLostIt whether this host is known to have lost data, which may include the group's log; any thread
     * @param hasLoss whether the host has recorded that the group needs a repair
     * @param isStateInSnapshot whether this start has just written the log's snapshot from the state machine, for an export or a recovery
     * @param oldData sets the state machine's data aside
     */
    public record Host(long memberId, boolean isDeclaredNew, boolean hasGroups,
            BooleanSupplier mayHaveLostIt, boolean hasLoss, boolean isStateInSnapshot,
            OldData oldData) {}

    /**
     * @param working null unless the state is a {@code DirectoryState}
     * @param transfers null if the state machine has only streams
     * @param marksState whether a marker ties the state machine's storage to the log
     * @param host null if the group will not run; nothing is set aside then
     */
    public StartCheck(GroupConfig config, StoredGroup log, SnapshotDirectory directory,
            StateMachine<?> machine, @Nullable WorkingState<?> working,
            @Nullable FileSets transfers, boolean marksState, @Nullable Host host)
            throws IOException {
        this.config = config;
        this.log = log;
        this.machine = machine;
        this.working = working;
        this.transfers = transfers;
        this.host = host;
        this.marksState = marksState;
        store = directory.store();
        restoreMarks = directory.restoreMarks(config.group());
        mark = log.mark().id();
        lastIndex = LogMatching.lastIndex(log);
        for (Listed file : store.list(config.group())) {
            if (!file.isBroken() && !LogMatching.covers(log, file.id())) {
                unmatched.add(file);
            }
        }
        loader = new StateLoader(config.group(), directory, machine, working, transfers,
                host == null ? List.of() : unmatched);
    }

    /**
     * Decides how the group starts.
     *
     * @throws IOException if the disk fails, or if the state and the log come from different histories
     */
    public StartPlan plan() throws IOException {
        AppliedState held = working == null ? machine.recover() : working.saves().position();
        if (held.index() >= Math.max(mark.index(), 1)) {
            return fromState(held);
        }
        Optional<StartPlan> outdated = maybeWaitForLog(held);
        if (outdated.isPresent()) {
            return outdated.get();
        }
        Optional<ReceivedSnapshot> snapshot = findSnapshot();
        return snapshot.isPresent() ? fromSnapshot(snapshot.get(), held) : fromLogAlone(held);
    }

    /** Whether the state machine has its own storage, and only the position in that storage ties it to the log. */
    public boolean hasUnmarkedState() {
        return !marksState && working == null && machine.isPersistent();
    }

    /** Where the running group must record its restores for the next check; null if that check needs no record. */
    public @Nullable RestoreMarks restoreMarks() {
        return hasUnmarkedState() ? restoreMarks : null;
    }

    /** Instead of a {@link #plan}, if the log may belong to another volume than the state: prepares the state machine for a leader's snapshot. */
    public StartPlan.Loading withoutState() throws IOException {
        if (working == null) {
            hasUnusedState = machine.recover().index() > 0;
        }
        return loader::leave;
    }

    /** Whether the state machine has a state in its own storage, although the group starts {@link #withoutState}. */
    public boolean hasUnusedState() {
        return hasUnusedState;
    }

    private StartPlan fromState(AppliedState held) throws IOException {
        // A crash may leave the mark of a repair's snapshot beside the old state.
        boolean isReplaced = hasLoss() && !LogMatching.covers(log, held.last())
                && held.last().term() != 0;
        if (!isReplaced) {
            LogMatching.require(log, held.last());
        }
        checkGeneration(held);
        if (held.index() <= lastIndex && !isReplaced) {
            return hasUnmarkedState() && FirstTerm.isCreated(log.hardState())
                    ? besideOtherStorage(held, "already has the initial state of another creation")
                    : StartPlan.resume(held, () -> loader.keep(held));
        }
        if (hasLostQueuedMark(held)) {
            return unlessDataIsAtRisk(StartPlan.found(held, () -> loader.keep(held)));
        }
        if (working == null) {
            return beyondLog("the state machine has applied entry", held, held, loader::leave);
        }
        WorkingState<?> state = working;
        String what = "the last saved state in " + state.saves().root() + " has entry";
        return state.data() == WorkingState.Data.NONE
                ? beyondLog(what, held, held, () -> loader.showLastSave(state))
                : beyondLog(what, held, AppliedState.NONE, loader::leave);
    }

    /* A crash may leave an initialized state without a log: see GroupLoader. */
    private boolean hasLostQueuedMark(AppliedState held) {
        return !hasLog() && host != null && host.hasGroups() && config.members().size() > 1
                && held.last().equals(Generations.BOOTSTRAP)
                && held.confState().voters().size() > 1;
    }

    /*
     * A member takes a snapshot only of entries that its log has stored. So a later one shows that the log has gone back. A leader's
     * snapshot shows nothing of the kind: the member may have crashed before it wrote the log's mark, and has not acknowledged it then.
     */
    private Optional<StartPlan> maybeWaitForLog(AppliedState held) throws IOException {
        List<EntryId> later = new ArrayList<>();
        for (Listed file : store.list(config.group())) {
            if (!Generations.isEmptyStart(file.id()) && LogMatching.mayFollow(log, file.id())) {
                later.add(file.id());
            }
        }
        if (later.isEmpty()) {
            return Optional.empty();
        }
        Optional<SnapshotFile> newest = store.newest(config.group(), later::contains);
        if (newest.isPresent() && (store.isOwn(newest.get()) || !hasLog())) {
            var stream = new StreamSnapshot(store, newest.get());
            checkGeneration(stream.at());
            boolean isHarmless = working == null && held.index() == 0;
            return Optional.of(beyondLog("the snapshot " + newest.get().path() + " has entry",
                    stream.at(), isHarmless ? stream.at() : held, () -> {
                        loader.leave();
                        if (isHarmless) {
                            stream.restoreInto(machine); // For an export or a recovery.
                        }
                    }));
        }
        refuseIfOnlyCorruptOneIsLater(later);
        return Optional.empty();
    }

    /* The writer of a corrupt file is unknown. Peers would reveal an outdated log, but an only voter has none. */
    private void refuseIfOnlyCorruptOneIsLater(List<EntryId> later) throws IOException {
        for (Listed file : store.list(config.group())) {
            if (file.isBroken() && later.contains(file.id()) && host != null
                    && OnlyVoter.isByLog(host.memberId(), log)) {
                throw new IOException("group " + config.group() + ": the corrupt snapshot "
                        + file.path() + " has entry " + file.id() + ", which the log lacks."
                        + " The log may be an older copy, and the group has no other voter. If you have a newer WAL,"
                        + " put it back. To continue without the later writes, move that snapshot away");
            }
        }
    }

    private Optional<ReceivedSnapshot> findSnapshot() throws IOException {
        Optional<ReceivedFiles> files = transfers == null || mark.index() == 0
                ? Optional.empty()
                : transfers.find(mark);
        if (files.isPresent()) {
            return Optional.of(files.get());
        }
        return store
                .newest(config.group(), id -> id.index() >= mark.index()
                        && unmatched.stream().noneMatch(file -> file.id().equals(id)))
                .map(file -> new StreamSnapshot(store, file));
    }

    private StartPlan fromSnapshot(ReceivedSnapshot snapshot, AppliedState held)
            throws IOException {
        checkGeneration(snapshot.at());
        boolean hasData = held.index() > 0 && !Generations.isEmptyStart(held.last());
        if (hasData && hasUnmarkedState() && (host == null || !host.isStateInSnapshot())) {
            return overData(snapshot, held);
        }
        StartPlan plan = StartPlan.resume(snapshot.at(), () -> loader.restore(snapshot));
        boolean isFromLeader = !(snapshot instanceof StreamSnapshot stream
                && store.isOwn(stream.file()));
        return isFromLeader || hasUsedState() ? plan : unlessDataIsAtRisk(plan);
    }

    private StartPlan overData(ReceivedSnapshot snapshot, AppliedState held) throws IOException {
        if (host == null || !restoreMarks.cover(mark.index())) {
            checkGeneration(held);
            return besideOtherStorage(held, "has only applied entries up to " + held.last()
                    + ". Its storage is an older copy, or belongs to another history");
        }
        try {
            host.oldData().setAsideState(machine);
        } catch (DiskFullException full) {
            return besideOtherStorage(held, "has only applied entries up to " + held.last()
                    + ". The host cannot copy that data, to repeat an interrupted restore: "
                    + full.getMessage());
        }
        return StartPlan.resume(snapshot.at(), () -> loader.restore(snapshot));
    }

    private StartPlan fromLogAlone(AppliedState held) throws IOException {
        checkGeneration(held);
        if (Generations.isEmptyStart(mark)) {
            var first = new AppliedState(mark, log.mark().confState());
            StartPlan plan = StartPlan.resume(first, () -> loader.begin(first));
            return hasUsedState() ? plan : unlessDataIsAtRisk(plan);
        }
        if (mark.index() > 0) {
            return waiting(held, held,
                    "the log starts after entry " + mark + ", but " + describeMissing(held), "",
                    loader::leave);
        }
        if (config.start() == GroupStart.NEW && !hasLog()) {
            var first = new AppliedState(Generations.BOOTSTRAP, ConfState.ofVoters(
                    config.members().stream().map(Member::id).distinct().sorted().toList()));
            return unlessDataIsAtRisk(StartPlan.found(first, () -> loader.begin(first)));
        }
        StartPlan join = StartPlan.resume(held, () -> loader.begin(held));
        // A founder that waits learns the term of its peers, and then looks like a member that joins.
        return config.start() == GroupStart.NEW && config.members().size() > 1
                ? unlessDataIsAtRisk(join)
                : join;
    }

    private boolean hasLoss() {
        return host != null && host.hasLoss();
    }

    private boolean hasLog() {
        return mark.index() > 0 || !log.hardState().isEmpty();
    }

    /** Whether an earlier start with this log has passed the check of the application's data. */
    private boolean hasUsedState() throws IOException {
        return Generations.isPastStart(new EntryId(mark.term(), lastIndex))
                || (working != null && working.saves().exist());
    }

    /*
     * The other founders may be empty, and elect a leader. If this host has lost nothing, its data never was that group's: somebody has put
     * an existing database under Raft. So the leader must not replace it, unless the application asks to join.
     */
    private StartPlan unlessDataIsAtRisk(StartPlan plan) throws IOException {
        WorkingState<?> state = working;
        Optional<String> advice = state == null
                ? Optional.empty()
                : state.obstacleToFirstLoad(host != null && host.isDeclaredNew());
        if (state == null || advice.isEmpty()) {
            return plan;
        }
        String flaw = "the log does not show that the group has run on this host, and starting it would replace the"
                + " data of its DirectoryState";
        BooleanSupplier yieldsToLeader = host != null && config.start() == GroupStart.NEW
                && state.data() == WorkingState.Data.SOME ? host.mayHaveLostIt() : () -> true;
        return waiting(AppliedState.NONE, AppliedState.NONE, flaw, advice.get(), () -> {
            state.hold(new WorkingState.Hold(flaw + ". " + advice.get(), yieldsToLeader));
            loader.leave();
        });
    }

    private StartPlan besideOtherStorage(AppliedState held, String flaw) {
        return waiting(held, held,
                "the log starts after entry " + mark + ", but the state machine " + flaw,
                "Put back the storage and the host directory that belong together. To restore the log's snapshot"
                        + " instead, move the state machine's storage away",
                loader::leave);
    }

    private StartPlan beyondLog(String what, AppliedState found, AppliedState held,
            StartPlan.Loading loading) {
        return waiting(held, found, what + " " + found.last() + ", but the log "
                + (found.index() > lastIndex
                        ? "ends at index " + lastIndex
                        : "has another entry there")
                + ": the log and the state do not match. One of them may be an older copy", "",
                loading);
    }

    private StartPlan waiting(AppliedState held, AppliedState found, String flaw, String advice,
            StartPlan.Loading loading) {
        return new StartPlan(StartPlan.Step.WAIT, held, found,
                "group " + config.group() + ": " + flaw, advice, loading);
    }

    private String describeMissing(AppliedState held) throws IOException {
        String missing = working != null
                ? "there is no saved state in " + working.saves().root()
                : "the state machine has only applied entries up to " + held.last()
                        + ", and there is no intact snapshot file in " + store.directory();
        return missing + " that contains the missing entries"
                + (store.broken().isEmpty()
                        ? ""
                        : "; these snapshot files were set aside as corrupt: " + store.broken());
    }

    private void checkGeneration(AppliedState held) throws IOException {
        long term = log.hardState().term();
        int range = Generations.range(held.last().term());
        // A member that has lost all may have moved on from the beginning of a group: see Fence.
        boolean hasMovedOn = Generations.isEmptyStart(held.last())
                && (held.last().equals(mark) || (mark.index() == 0 && hasLoss()));
        boolean isSuperseded = Generations.supersedes(term, new EntryId(mark.term(), lastIndex));
        if (held.index() > 0 && !hasMovedOn && !isSuperseded && range < Generations.range(term)) {
            throw new IOException("group " + config.group()
                    + " was re-created or recovered, but its state machine still holds the state of an earlier"
                    + " group with this number. The log is from "
                    + Generations.describe(Generations.range(term)) + ", and the state is from "
                    + Generations.describe(range)
                    + ". The generation increases with each re-creation or recovery. To continue, move that state"
                    + " away, and start the group with an empty state machine");
        }
    }
}
