// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.apply.EntryApplier;
import io.jangada.raftnode.checks.FirstStates;
import io.jangada.raftnode.log.GroupLog;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.loops.OwnCode;
import io.jangada.raftnode.loops.WorkCount;
import io.jangada.raftnode.peers.GroupPeers;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.MixedVolumes;
import io.jangada.raftnode.repair.RepairStep;
import io.jangada.raftnode.snapshots.Compaction;
import io.jangada.raftnode.snapshots.OldData;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.WalFullException;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's side of {@linkplain io.jangada.raftnode.repair a repair}, from its demotion to the leader's snapshot. It sets the old data
 * aside, and then empties the log. The leader finds no entry that matches, and so sends a snapshot, as to a new member.
 *
 * <p>A repair continues nothing. The old log may stem from another history with the same terms, so the leader would take its entries for
 * its own. No step needs a record on the disk: the loss stays there until the end, so a restart begins the repair again.
 *
 * <p>Belongs to the node loop, unless a method says otherwise.
 */
final class DataReplacement implements GroupPart {
    private static final Logger LOGGER = System.getLogger(DataReplacement.class.getName());
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Duration SNAPSHOT_WAIT_MAX = Duration.ofSeconds(10);

    /**
     * Where the old data goes.
     *
     * @param hasStoredState whether the state machine has a state in its own storage, which only a new snapshot can copy
     * @param firstStates empty unless the application has given this member an initial state
     * @param tasks those for which a closing host waits
     */
    record Files(OldData data, BooleanSupplier hasStoredState, Optional<FirstStates> firstStates,
            MixedVolumes volumes, MemberFile record, WorkCount tasks) {}

    private enum Work {
        WAITING, COPYING, COPIED, CLEARING, DONE
    }

    private final Group group;
    private final GroupRepair repair;
    private final GroupLog log;
    private final Snapshots snapshots;
    private final Compaction compaction;
    private final GroupPeers peers;
    private final EntryApplier<?> applier;
    private final ApplyLoop applyLoop;
    private final Files files;
    private Work work = Work.DONE;
    private Binding demotion = Binding.NONE;
    /** Whether the group has begun with the same initial state as this member. */
    private CompletableFuture<Boolean> isFirstStateShared = CompletableFuture
            .completedFuture(false);
    /** When the next attempt is due, or when the snapshot is late. */
    private long dueNanos;
    /** Written by the node loop, read by any thread. */
    private volatile @Nullable MemberProblem problem;

    DataReplacement(GroupRepair repair, GroupLog log, Snapshots snapshots, Compaction compaction,
            GroupPeers peers, EntryApplier<?> applier, ApplyLoop applyLoop, Files files) {
        group = repair.group();
        this.repair = repair;
        this.log = log;
        this.snapshots = snapshots;
        this.compaction = compaction;
        this.peers = peers;
        this.applier = applier;
        this.applyLoop = applyLoop;
        this.files = files;
    }

    /** Begins, because {@code peer} has shown that {@code committed} demotes this member. */
    void demoted(long peer, Binding committed) {
        LOGGER.log(group.level(Level.INFO, "the member's repair begins"),
                "the member''s repair begins, and replaces its data group={0,number,#} demotion={1} peer={2}",
                group.id(), committed.at(), Long.toHexString(peer));
        demotion = committed;
        files.firstStates().filter(_ -> hasOnlyFirstState())
                .ifPresent(first -> isFirstStateShared = first.isSharedBy(peer));
        work = Work.WAITING;
        dueNanos = group.nanos();
        advance();
    }

    @Override
    public void tick(long nowTick) {
        advance();
        if (repair.votingRight().step() == RepairStep.AWAITS_SNAPSHOT) {
            watchLeader();
        } else if (work == Work.DONE) {
            problem = null;
        }
    }

    private void advance() {
        if (work == Work.WAITING && group.nanos() - dueNanos >= 0 && isAtRest()
                && !files.data().isHeld() && isFirstStateShared.isDone()) {
            work = Work.COPYING;
            compaction.clear();
            beginCopy(repair.votingRight().hasData(group.core().basicStatus().last())
                    && !(hasOnlyFirstState() && isFirstStateShared.join()));
        } else if (work == Work.COPIED && isAtRest()) {
            work = Work.CLEARING;
            repair.bindings().keepOnly(group.memberId(), demotion);
            log.clear();
            group.core().logCleared();
            peers.logCleared();
            applier.clear(this::cleared);
        }
    }

    private boolean hasOnlyFirstState() {
        EntryId last = group.core().basicStatus().last();
        return !repair.votingRight().isMismatched()
                && last.equals(Generations.stateStart(Generations.of(last.term())));
    }

    /* The member has taken no message since its loss, but the earlier ones may still be at work. */
    private boolean isAtRest() {
        BasicStatus core = group.core().basicStatus();
        return core.applied() == core.hardState().commit() && log.isAtRest()
                && compaction.isAtRest();
    }

    private void beginCopy(boolean hasData) {
        if (hasData && files.hasStoredState().getAsBoolean()) {
            applier.takeState(state -> attempt(true, state), this::ended);
        } else if (applyLoop.savesAside()) {
            applyLoop.execute(() -> applyLoop.saveAside(() -> attempt(hasData, null), () -> {}));
        } else {
            applyLoop.execute(() -> applyLoop.executeBeside(() -> attempt(hasData, null)));
        }
    }

    /* In the background. Both a stop of the group and a closing host wait for it, so the next start finds the files at rest. */
    private void attempt(boolean hasData, @Nullable StateSnapshot state) {
        Runnable copy = () -> OwnCode.attempt(() -> setAside(hasData, state), this::ended)
                .ifPresent(folder -> {
                    folder.ifPresent(this::announce);
                    ended(null);
                });
        if (!files.tasks().maybeExecute(Runnable::run, copy) && state != null) {
            state.close();
        }
    }

    private Optional<SetAside.Folder> setAside(boolean hasData, @Nullable StateSnapshot state)
            throws IOException {
        try (state) {
            files.volumes().tie();
            files.record().flush(); // The loss comes before the first change.
            return files.data().setAside(hasData, state);
        }
    }

    private void announce(SetAside.Folder folder) {
        LOGGER.log(group.level(Level.WARNING, "the member's old data is set aside"),
                folder.announce("the member's data from before its repair"));
    }

    /* Any thread. */
    private void ended(@Nullable Exception failure) {
        repair.inbox().post(() -> setAsideEnded(failure));
    }

    private void setAsideEnded(@Nullable Exception failure) {
        if (failure == null) {
            work = Work.COPIED;
            problem = null;
            advance();
            return;
        }
        work = Work.WAITING;
        dueNanos = group.nanos() + RETRY.toNanos();
        boolean lacksRoom = failure instanceof DiskFullException
                || failure instanceof WalFullException;
        report(lacksRoom ? GroupProblem.DISK_LOW : GroupProblem.SAVE_FAILED,
                "the repair waits, because the member cannot set its old data aside: "
                        + (failure.getMessage() == null ? failure : failure.getMessage()) + ". "
                        + (lacksRoom
                                ? "Free or add disk space for "
                                        + files.data().directory().store().directory()
                                : "Repair the cause")
                        + "; the member retries every " + RETRY.toSeconds()
                        + " s");
    }

    /** Called once the log is empty, and the apply loop has given up the state. */
    private void cleared() {
        work = Work.DONE;
        dueNanos = group.nanos() + SNAPSHOT_WAIT_MAX.toNanos();
        group.history().clear();
        files.firstStates().filter(_ -> !isFirstStateShared.getNow(false))
                .ifPresent(FirstStates::forget);
        repair.votingRight().logCleared();
    }

    /* A leader cannot tell this member that its snapshot has failed. */
    private void watchLeader() {
        long leader = group.status().leader();
        boolean isExplained = !snapshots.problems().isEmpty() || snapshots.isInstalling();
        if (leader == 0 || isExplained) {
            dueNanos = group.nanos() + SNAPSHOT_WAIT_MAX.toNanos();
            problem = null;
        } else if (group.nanos() - dueNanos >= 0 && problem == null) {
            report(GroupProblem.NO_PROGRESS,
                    ("the repair needs a snapshot, but the leader %x has sent none for %s s. It is still saving its state,"
                            + " or cannot save it. Check the leader's problems and its log; if its snapshots fail, repair"
                            + " the cause or transfer the leadership")
                            .formatted(leader, SNAPSHOT_WAIT_MAX.toSeconds()));
        }
    }

    private void report(String kind, String explanation) {
        if (problem == null) {
            LOGGER.log(group.level(Level.WARNING, "the repair waits"),
                    explanation + " group=" + group.id());
        }
        problem = new MemberProblem.RepairWaits(kind, explanation);
    }

    /** Why the repair makes no progress. Any thread. */
    Optional<MemberProblem> problem() {
        return Optional.ofNullable(problem);
    }

    @Override
    public boolean isIdle() {
        return work == Work.DONE && problem == null;
    }
}
