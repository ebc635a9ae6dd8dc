// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.DropReason;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raftnode.host.Deferred;
import io.jangada.raftnode.host.RunningNode;
import io.jangada.raftnode.loops.GuardedFuture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group on this member: an application proposes commands and reads the state through it.
 * {@link RaftHost#start} returns it. Any thread may call the public methods, and none blocks. Every
 * future completes, at the latest some ticks after the proposal timeout. The group's loops complete
 * the futures, so a dependent stage that blocks needs its own executor.
 *
 * <p>On a {@linkplain RaftHostBuilder#prepare prepared} host that is not open yet, each method but {@link #addObserver} and
 * {@link #leaderPriorities} first opens the host, and blocks meanwhile.
 *
 * @param <R> the state machine's result for a command
 */
public final class RaftNode<R> {
    private final Deferred<RunningNode<R>> running;

    RaftNode(Deferred<RunningNode<R>> running) {
        this.running = running;
    }

    /**
     * Reports whether the state machine waits for free space on its disk. While it waits, this
     * member refuses proposals with {@link DropReason#DISK_FULL}, as if the log's disk were full,
     * and tells its {@linkplain RaftObserver#diskFull observers}. Committed entries stay in the
     * log. Any thread.
     *
     * @param full whether the state machine waits; initially it does not
     */
    public void stateFull(boolean full) {
        running.get().stateFull(full);
    }

    /**
     * Proposes {@code command} for the log. The state machine applies it once it is committed. The
     * apply loop completes the future.
     *
     * @throws IllegalArgumentException if the command is larger than
     *     {@link GroupLimits#proposalBytesMax}, or the state machine's {@link Schema} cannot decode it
     */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command) {
        return propose(command, 1);
    }

    /**
     * Proposes a command that only some versions of the program can apply. Refuses it as {@link DropReason#OLDER_VERSION} until all
     * members have said that they know that version. The first such command binds the group: later ones wait for no member, and a
     * member with an older program stops with a {@link NewerVersionException}. Otherwise like {@link #propose(Bytes)}.
     *
     * @param version the first {@linkplain RaftHostBuilder#version version} that can apply the command
     * @throws IllegalArgumentException if the command is too large
     */
    public CompletableFuture<ProposalResult<R>> propose(Bytes command, int version) {
        return running.get().proposals().propose(command, version, 0);
    }

    /**
     * Proposes a command that this member has decided on as the leader of {@code term}: see {@link RaftObserver#leadershipBegan}. It is never
     * forwarded. If the group applies it, its entry has that term, and no entry of a later leader comes before it. If this member does not
     * lead in that term, it refuses the command as {@link DropReason#LEADER_CHANGED}. Otherwise like {@link #propose(Bytes)}.
     *
     * @throws IllegalArgumentException if the term is below 1, or the command is too large
     */
    public CompletableFuture<ProposalResult<R>> proposeAsLeader(Bytes command, long term) {
        return proposeAsLeader(command, term, 1);
    }

    /** Like {@link #proposeAsLeader(Bytes, long)}, for a command that needs {@code version}: see {@link #propose(Bytes, int)}. */
    public CompletableFuture<ProposalResult<R>> proposeAsLeader(Bytes command, long term,
            int version) {
        if (term < 1) {
            throw new IllegalArgumentException("term is " + term + ", must be at least 1");
        }
        return running.get().proposals().propose(command, version, term)
                .thenApply(result -> result instanceof ProposalResult.Refused<R> refused
                        && refused.reason() == DropReason.LEADER_CHANGED
                                ? new ProposalResult.Refused<>(refused.reason(), false,
                                        refused.leader())
                                : result);
    }

    /**
     * Completes once all members know {@code version}, as {@link RaftHost#lowestVersion} says. A member may still return to an older
     * version, until the group has a command of this one. The node loop completes the future.
     *
     * @return true; or false if the group stops on this member before
     */
    public CompletableFuture<Boolean> whenAllKnow(int version) {
        return running.get().proposals().whenAllKnow(version);
    }

    /**
     * Waits until this member's state machine has applied all entries that were committed at the
     * time of the call. A read of the state machine is then linearizable (Raft thesis 6.4). Reads
     * that wait share one round of the leader's heartbeats. The apply loop completes the future.
     */
    public CompletableFuture<ReadResult> readIndex() {
        return read(Consistency.LINEARIZABLE);
    }

    /**
     * As {@link #readIndex()}, but {@code reader} completes the future. If the entries are already applied, the read does not wait while
     * the state machine applies later ones. So the state machine must allow reads from other threads.
     */
    public CompletableFuture<ReadResult> readIndex(Executor reader) {
        return running.get().reads().readIndex().thenApplyAsync(result -> result, reader);
    }

    /**
     * Waits until this member's state machine is as recent as {@code how} demands. The caller then
     * reads from it. The apply loop completes the future.
     */
    public CompletableFuture<ReadResult> read(Consistency how) {
        return running.get().reads().read(requireNonNull(how, "how"));
    }

    /**
     * Runs {@code query} on the apply loop, once this member's state machine is as recent as
     * {@code how} demands. No command is applied meanwhile, so the query needs no lock, and should
     * be short. The apply loop completes the future; exceptionally only if {@code query} throws.
     */
    public <T extends @Nullable Object> CompletableFuture<QueryResult<T>> read(Consistency how,
            Supplier<? extends T> query) {
        return running.get().reads().read(requireNonNull(how, "how"),
                requireNonNull(query, "query"));
    }

    /**
     * Makes one change of membership, without the checks of {@link #membership}. So it can cost the
     * group its quorum. Before you remove a voter, make it a learner: see
     * {@link Membership#remove}. The network must know the addresses of a new member: see
     * {@link RaftObserver#membershipChanged}. The apply loop completes the future.
     */
    public CompletableFuture<MembershipResult> changeMembership(ConfChange change) {
        CompletableFuture<MembershipResult> result = new GuardedFuture<>();
        running.get().proposals().propose(change, result);
        return result;
    }

    /** Changes the membership safely, with one call for each change. */
    public Membership membership() {
        return new Membership(running.get().membership());
    }

    /**
     * The voters and learners with their addresses, in the order of their IDs, as far as this member has applied the log. The list is empty
     * while a joining member waits for its first snapshot. {@link RaftStatus#confState} says which members vote.
     */
    public List<Member> members() {
        return running.get().peers().roster();
    }

    /**
     * Says which members should lead this group. The leader transfers its leadership to the voter with the highest priority, as soon as that
     * voter can lead. Elections do not change, so any voter may lead meanwhile.
     *
     * <p>Give all members the same priorities, after each start: the host does not store them. If members disagree, a leader never moves to
     * a member that gives itself a lower priority than the leader gives itself.
     *
     * @param byMember by member ID, any number; a member that is left out has 0. It replaces the former priorities
     * @throws IllegalArgumentException if an ID is 0
     */
    public void leaderPriorities(Map<Long, Integer> byMember) {
        Map<Long, Integer> copy = Map.copyOf(byMember);
        if (copy.containsKey(0L)) {
            throw new IllegalArgumentException(
                    "leaderPriorities has member id 0, which is not a valid ID");
        }
        running.whenSet(node -> node.leaderPriorities(copy));
    }

    /** Transfers leadership to {@code to}. A follower forwards the request to the leader. */
    public CompletableFuture<TransferResult> transferLeadership(long to) {
        return running.get().leadership().transfer(to);
    }

    /**
     * Writes all that this member has of the group to a file, from which {@link RaftHost#startFrom} begins a new group. Use it for backups,
     * and on a survivor after the loss of a majority: it needs no leader and no other member. The group goes on meanwhile, unchanged.
     *
     * <p>The file has the state and all later entries of the log, even those that this member does not know to be committed. So it has each
     * acknowledged write that this member has stored. It may also have writes whose outcome was unknown. It has no refused ones,
     * unless this member was cut off together with a leader that was replaced, and has heard of no new one.
     *
     * <p>It also works after a failure has stopped the group. A state machine with its own storage then gets calls of
     * {@link StateMachine#recover} and {@link StateMachine#snapshot}, so keep that storage open until the export ends.
     *
     * @param file on the host's {@linkplain RaftHostBuilder#disk disk}. It appears, or is replaced, once it is complete and durable. Do not
     *     export to one file twice at the same time
     * @return completed by a background thread, however long the writing takes. It fails with an {@link IOException} if the file cannot be
     *     written, and with an {@link IllegalStateException} if the group stops, or this member was removed or has no state yet
     */
    public CompletableFuture<GroupExport> export(Path file) {
        return running.get().recovery().export(file);
    }

    /**
     * Checks that the group has lost its majority, and says what {@link RaftHost#recover} would lose. It changes nothing. Start the group on
     * all survivors first. The check takes three election timeouts, the proposal timeout, and up to 3 s more.
     *
     * <p>A member that a {@link SupersededException} has stopped gets a plan too, unless it reaches a member of a valid generation. That plan
     * {@linkplain RecoveryPlan#abandonedGenerations gives up} the other recoveries.
     *
     * @return completed by the group's loops. It fails with an {@link IllegalStateException} if the group still has a majority, if another
     *     survivor should recover it, if this member has no state, or if the group stops for another reason
     */
    public CompletableFuture<RecoveryPlan> planRecovery() {
        return running.get().recovery().plan().thenApply(RecoveryPlan::new);
    }

    /**
     * Compares the states of all members after the last entry of this member's log. Each takes a snapshot there, and computes its checksum in
     * the background. A difference only means something if the state machine writes equal states
     * alike. Under load, call this on the leader: the others may be ahead of a follower.
     *
     * @param within how long to wait for the members
     * @return completed by the node loop. It fails with an {@link IllegalStateException} if the group stops, or this member has no state yet
     * @throws IllegalArgumentException if {@code within} is not positive, or above a year
     */
    public CompletableFuture<StateComparison> compareMembers(Duration within) {
        return running.get().comparisons().request(Timeouts.check("within", within));
    }

    /**
     * Makes this member's state durable now, and removes old log entries as after any snapshot. A state machine with its own storage
     * {@linkplain StateSnapshot#persist persists}; for others, the host writes a file. The snapshot has every command that this member had
     * applied at the time of the call. It needs no leader. Calls that wait share one snapshot.
     *
     * @return the snapshot's position. The node loop completes the future, however long the snapshot takes. It fails with the error if the
     *     file cannot be written, and with an {@link IllegalStateException} if the group stops or this member has no state yet
     */
    public CompletableFuture<AppliedState> takeSnapshot() {
        return running.get().compaction().request();
    }

    /** The snapshots that this member is making, sending, receiving or restoring; mostly none. This call is cheap, and wakes no group. */
    public List<SnapshotProgress> snapshotProgress() {
        return running.get().group().isStopped() ? List.of() : running.get().snapshots().progress();
    }

    /** The current status of this member in the group. This call is cheap. */
    public RaftStatus status() {
        return running.get().status();
    }

    /** The status, the followers' lag and last contact, and what is wrong with this member. This call is cheap, and wakes no group. */
    public GroupDetails details() {
        return running.get().problems().details();
    }

    /**
     * The steps of an entry on this member, in the order of their times. The member keeps only its latest steps, so under load early
     * ones may be missing. Empty unless the host is {@linkplain RaftHostBuilder#tracing tracing}.
     *
     * @param index of the entry; 0 for the first entry that was appended after {@code sinceNanos}
     * @param sinceNanos a time before it was proposed, by the host's {@link Clock}
     */
    public List<TraceStep> traceEntry(long index, long sinceNanos) {
        return running.get().timeline().entry(index, sinceNanos);
    }

    /**
     * The steps of a linearizable read of this member.
     *
     * @param index the index in {@link ReadResult.Ready}; 0 if the read was refused
     * @param sinceNanos when the read began, by the host's {@link Clock}
     */
    public List<TraceStep> traceRead(long index, long sinceNanos) {
        return running.get().timeline().read(index, sinceNanos);
    }

    /**
     * The steps that this member took, as the leader, for another member's read.
     *
     * @param reader the other member
     * @param number {@link TraceStep#at} of its step {@link TraceStep.Kind#READ_ASKED}
     * @param sinceNanos a time before the read began, by the host's {@link Clock}
     */
    public List<TraceStep> traceReadOf(long reader, long number, long sinceNanos) {
        return running.get().timeline().readOf(reader, number, sinceNanos);
    }

    /** The complete status of the core; on a leader, with the progress of each member. */
    public CompletableFuture<Status> coreStatus() {
        return running.get().coreStatus();
    }

    /**
     * Adds an observer. If there is a leader, the observer hears of it at once; the same applies if
     * the group has stopped.
     */
    public void addObserver(RaftObserver observer) {
        requireNonNull(observer, "observer");
        running.whenSet(node -> node.addObserver(observer));
    }

    /**
     * Stops the group on this member. Open calls end as unknown or refused. The data stays. The state machine may still be in a call when
     * the future completes. To wait for that call too, use {@link RaftHost#stop}.
     */
    public CompletableFuture<Void> stop() {
        return running.get().stop();
    }

    /** For sessions, {@code ApiAccess} and tests. */
    RunningNode<R> running() {
        return running.get();
    }
}
