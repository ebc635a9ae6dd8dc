// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.creation.ConfigChecks;
import io.jangada.raftnode.creation.GroupCreation;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.creation.LogStart;
import io.jangada.raftnode.creation.Tombstone;
import io.jangada.raftnode.disaster.DisasterRecovery;
import io.jangada.raftnode.disaster.RecoveryPlanner;
import io.jangada.raftnode.export.ExportRestore;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.loops.WorkCount;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.raftnode.repair.FounderCheck;
import io.jangada.raftnode.repair.NewDirectory;
import io.jangada.raftnode.state.Agreement;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Creates, starts, stops and destroys the groups of a host. {@code RaftHost} describes the methods that it forwards to this class. The log
 * alone tells what a group that does not run has become, so a call acts alike before and after a restart.
 *
 * <p>Thread-safe: a lock for each group.
 */
public final class LifeCycle {
    private static final Logger LOGGER = System.getLogger(LifeCycle.class.getName());
    /** How long a call waits for the last tasks of a stopped group. */
    private static final long REST_SECONDS = 10;

    private final OpenHost host;
    private final HostSettings settings;
    private final GroupRegistry groups;
    private final GroupData data;
    private final GroupCreation creation;
    private final LogStart logStart;
    private final NewDirectory newDirectory;
    private final Peers peers;
    private final Introductions introductions;
    private final LogBursts bursts;
    private final WorkCount fileTasks;
    private final GroupLocks locks = new GroupLocks();
    /** The groups for which the log may still buffer records: they have run, or a call has failed. */
    private final Set<Long> unsettled = ConcurrentHashMap.newKeySet();
    /** The groups that the application has declared new, until they start. */
    private final Set<Long> declaredNew = ConcurrentHashMap.newKeySet();

    /** See {@code HostedGroup}. */
    public record Listed(long group, int generation, List<Member> members, boolean isRunning) {}

    /** The {@code host} must have its settings and its peers by now. */
    LifeCycle(OpenHost host, GroupRegistry groups, GroupCreation creation, LogStart logStart,
            NewDirectory newDirectory, Introductions introductions, LogBursts bursts,
            WorkCount fileTasks) {
        this.host = host;
        settings = host.settings();
        this.groups = groups;
        this.data = creation.data();
        this.creation = creation;
        this.logStart = logStart;
        this.newDirectory = newDirectory;
        peers = host.knownPeers();
        this.bursts = bursts;
        this.introductions = introductions;
        this.fileTasks = fileTasks;
    }

    GroupData data() {
        return data;
    }

    /** Finds the stored groups. Called once, before the network starts. */
    void open(Wal wal) throws IOException {
        data.lossScope().open();
        for (StoredGroup group : wal.groups()) {
            // Earlier releases kept a recovery only in the term.
            data.generations().learn(group.group(), Lineage.ofTerm(group.hardState().term()));
            if (group.lastIndex() > 0) {
                peers.expect(group.group());
            }
            if (Tombstone.of(group) != Tombstone.NONE
                    || Generations.range(group.hardState().term()) > 0) {
                peers.becomeShared();
            }
        }
        for (StoredGroup group : wal.groups()) {
            try {
                data.maybeFinishDestroying(group.group());
            } catch (IOException failed) { // The other groups can run nevertheless.
                LOGGER.log(Level.WARNING,
                        "failed to delete the files of a destroyed group, will retry when the host next opens group="
                                + group.group(),
                        failed);
            }
        }
    }

    public List<Listed> list() {
        data.checkOpen();
        return data.writer().stored().stream()
                .filter(stored -> stored.lastIndex() > 0 || groups.runs(stored.group())
                        || GroupData.isJoining(stored) || isDropped(stored))
                .map(this::describe).toList();
    }

    private boolean isDropped(StoredGroup stored) {
        try {
            return data.remains().isDropped(stored);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Listed describe(StoredGroup stored) {
        long group = stored.group();
        RunningNode<?> node = groups.get(group);
        Set<Long> ids = new TreeSet<>(node == null
                ? data.members().read(group, stored.mark().confState())
                : node.group().members());
        if (ids.isEmpty() && !GroupData.isJoining(stored)) { // A dropped log named the members, so any known host may be one.
            ids.addAll(peers.book().ids());
        }
        ids.add(settings.memberId());
        return new Listed(group, Generations.of(stored.hardState().term()),
                peers.book().members(ids), groups.runs(group));
    }

    private void check(GroupConfig config) {
        ConfigChecks.check(config, settings.memberId(), host.network(),
                settings.wal().recordBytesMax());
    }

    public boolean create(GroupConfig config, int generation, @Nullable StateWriter state)
            throws IOException {
        check(config);
        long group = config.group();
        if (state != null && config.start() != GroupStart.NEW) {
            throw new IllegalArgumentException("group " + group
                    + " is created with an initial state, which requires GroupStart.NEW, not "
                    + config.start());
        }
        EntryId first = state == null
                ? Generations.emptyStart(generation)
                : Generations.stateStart(generation);
        OptionalLong parent = state == null ? OptionalLong.empty() : applyingGroup();
        boolean isCreated = locked(group, () -> {
            StoredGroup stored = data.stored(group);
            if (GroupCreation.hasReached(stored, generation)
                    || (groups.runs(group) && stored.lastIndex() == 0)) {
                return false;
            }
            settle(group); // The log may still buffer records that reach the generation.
            maybeAwaitAnswers(config, parent);
            return creation.create(config, first, state, parent);
        });
        if (!isCreated && state != null && parent.isEmpty()) {
            creation.maybeWarnOfUnusedState(data.stored(group), first);
        }
        return isCreated;
    }

    /* The child of a split waits only if its parent does. */
    private void maybeAwaitAnswers(GroupConfig config, OptionalLong parent) throws IOException {
        if (data.stored(config.group()).lastIndex() == 0 && !isDeclaredNew(config.group())
                && parent.stream().allMatch(newDirectory::waits)) {
            newDirectory.begin(config, settings.memberId());
        }
    }

    /* A group is the child of a split if a state machine gives it a state while it applies a command. */
    private OptionalLong applyingGroup() {
        return groups.all().stream().filter(RunningNode::isApplyingOnThisThread)
                .mapToLong(node -> node.group().id()).findFirst();
    }

    public boolean declareNew(long group) throws IOException {
        return locked(group, () -> {
            settle(group);
            if (creation.declareNew(group)) {
                declaredNew.add(group);
            } else if (!newDirectory.waits(group) || data.stored(group).lastIndex() == 0
                    || data.lossScope().hasLoss(group)) {
                return false;
            }
            // Also for a founder that has got entries from the others, and waits for one that has never answered it.
            newDirectory.endWaitDurably(group);
            return true;
        });
    }

    boolean isDeclaredNew(long group) {
        return declaredNew.contains(group);
    }

    <R> RunningNode<R> start(GroupConfig config, StateMachine<R> machine) throws IOException {
        data.checkOpen();
        check(config);
        return locked(config.group(), () -> {
            settle(config.group());
            return launch(config, machine, false);
        });
    }

    public <R> RunningNode<R> startFrom(Path export, GroupConfig config, StateMachine<R> machine)
            throws IOException {
        requireNonNull(export, "export");
        requireNonNull(config, "config");
        requireNonNull(machine, "machine");
        data.checkOpen();
        check(config);
        long group = config.group();
        return locked(group, () -> {
            if (!groups.runs(group)) {
                settle(group);
            }
            if (GroupData.isJoining(data.stored(group))) {
                throw new IllegalArgumentException(
                        "cannot restore the export, because this host is joining group " + group
                                + ": stop and destroy that group first, or restore the export under a different group number");
            }
            if (groups.runs(group) || GroupCreation.hasReached(data.stored(group), 0)) {
                throw new IllegalArgumentException(
                        "group " + group
                                + " already exists on this host: call RaftHost.start to run the existing group, or"
                                + " restore the export under a different group number");
            }
            EntryId first = new ExportRestore(data, settings.clusterId(),
                    settings.random(), bursts)
                    .beginFrom(export, config, machine, isDeclaredNew(group));
            RunningNode<R> node = launch(config, machine, true);
            node.snapshots().agreement().save(first);
            return node;
        });
    }

    private <R> RunningNode<R> launch(GroupConfig config, StateMachine<R> machine,
            boolean isFromExport)
            throws IOException {
        long group = config.group();
        Agreement agreement = settings.sessionUse(group).check(machine,
                settings.version(), data.stored(group), config.skippedEntries());
        boolean isRecovered = recovery(group).maybeFinish(config, machine);
        creation.saveAddresses(config);
        maybeAwaitAnswers(config, OptionalLong.empty());
        FounderCheck.Choice choice = logStart.prepare(config);
        if (settings.transport().plugged() == null) {
            ConfigChecks.compareAddresses(config, settings.memberId(), host.boundAddresses(),
                    bursts);
        }
        RunningNode<R> node = new RunningNode<>(host, config, machine, agreement, choice,
                isFromExport || isRecovered);
        data.snapshots().restoreMarks(group).clear(); // Only now: after a refused start, the restore may be repeated.
        declaredNew.remove(group);
        groups.add(node);
        node.start();
        if (data.closing().getAsBoolean()) { // The closing thread may have missed this group.
            CompletableFuture<?> _ = node.stop();
        }
        data.checkOpen();
        return node;
    }

    public CompletableFuture<Void> stop(long group) {
        RunningNode<?> node = groups.get(group);
        if (node == null) {
            return CompletableFuture.completedFuture(null);
        }
        return GuardedFuture.of(node.stop().thenCompose(_ -> node.released()));
    }

    public void recover(RecoveryPlanner.Plan plan) throws IOException {
        long group = plan.survivor().group().id();
        locked(group, () -> {
            RunningNode<?> node = groups.get(group);
            if (node == null || node.group() != plan.survivor().group()) {
                throw DisasterRecovery.outdated(group);
            }
            settle(group);
            node.snapshots().agreement().save(plan.last());
            recovery(group).decide(plan);
            return true;
        });
    }

    private DisasterRecovery recovery(long group) {
        return new DisasterRecovery(data, settings.random(), data.stored(group),
                settings.marksState());
    }

    public void discard(long group) throws IOException {
        locked(group, () -> {
            settle(group);
            data.discard(group);
            return true;
        });
    }

    public void destroy(long group) throws IOException {
        locked(group, () -> {
            settle(group);
            data.destroy(group);
            newDirectory.endWait(group);
            return true;
        });
    }

    /** Runs {@code change} in the background, once a {@code node} that a failure has stopped has ended its last task. It stays in the registry. */
    <T> CompletableFuture<T> atRest(RunningNode<?> node, GroupData.Change<T> change) {
        long group = node.group().id();
        CompletableFuture<T> result = new GuardedFuture<>();
        Runnable work = () -> {
            try {
                result.complete(locked(group, () -> {
                    if (groups.get(group) != node) {
                        throw new IllegalStateException("group " + group
                                + " was restarted, destroyed or otherwise changed after this RaftNode stopped: if"
                                + " the group is running again, use its new RaftNode");
                    }
                    data.release(group);
                    return change.make();
                }));
            } catch (IOException | RuntimeException | StackOverflowError | LinkageError
                    | AssertionError failed) {
                result.completeExceptionally(failed);
            }
        };
        CompletableFuture<?> _ = node.released().thenRun(() -> {
            if (!fileTasks.maybeExecute(settings.loops().background(), work)) {
                result.completeExceptionally(GroupData.hostClosed(data.memberId()));
            }
        });
        return result;
    }

    /** Makes {@code change} while no other call changes the data of {@code group}. Blocks. */
    private <T> T locked(long group, GroupData.Change<T> change) throws IOException {
        locks.lock(group);
        try {
            data.checkOpen();
            return change.make();
        } catch (IOException failed) {
            unsettled.add(group);
            throw failed;
        } finally {
            locks.unlock(group);
        }
    }

    /** Ends all that an earlier start or call has left under way. Afterwards only the caller changes the group's data. */
    private void settle(long group) throws IOException {
        if (groups.runs(group)) {
            throw new IllegalArgumentException(
                    "group " + group + " is already running on this host: stop it first");
        }
        RunningNode<?> stopped = groups.get(group);
        if (stopped != null) {
            awaitRest(group);
            stopped.peers().flush();
            data.ledger().keepPromises(stopped.reported());
            unsettled.add(group);
            groups.remove(group);
            introductions.changed(group);
        }
        if (unsettled.contains(group)) {
            data.release(group);
            unsettled.remove(group);
        }
        data.maybeFinishDestroying(group);
    }

    private void awaitRest(long group) throws IOException {
        try {
            stop(group).get(REST_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted while waiting for group " + group + " to stop");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("group " + group
                    + " has stopped, but its state machine or a snapshot is still busy after "
                    + REST_SECONDS + " s: wait for RaftHost.stop to complete, and retry", e);
        }
    }
}
