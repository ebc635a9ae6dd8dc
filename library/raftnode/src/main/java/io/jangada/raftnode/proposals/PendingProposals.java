// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import io.jangada.raft.DropReason;
import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's proposals, or its changes of membership, that have no result yet, by sequence
 * number. Each gets exactly one result: from the caller that removes it from the map.
 *
 * <p>Once the core has a proposal, its result is unknown until the log shows it, even if the leader
 * changes: see {@link LostProposals}. So this class never repeats a proposal; after its timeout,
 * the proposal ends as unknown.
 *
 * <p>Thread-safe.
 *
 * @param <T> the type of the results
 */
final class PendingProposals<T> {

    /** Creates the results. */
    interface Endings<T> {
        T refused(DropReason reason, long leader);

        T unknown(UnknownCause cause, long leader);
    }

    record CommandEndings<R>() implements Endings<ProposalResult<R>> {
        @Override
        public ProposalResult<R> refused(DropReason reason, long leader) {
            return new ProposalResult.Refused<>(reason, reason.mayRetry(), leader);
        }

        @Override
        public ProposalResult<R> unknown(UnknownCause cause, long leader) {
            return new ProposalResult.Unknown<>(cause, leader);
        }
    }

    record ChangeEndings() implements Endings<MembershipResult> {
        @Override
        public MembershipResult refused(DropReason reason, long leader) {
            return new MembershipResult.Refused(reason, leader);
        }

        @Override
        public MembershipResult unknown(UnknownCause cause, long leader) {
            return new MembershipResult.Unknown(cause);
        }
    }

    /**
     * One proposal without a result. The core asks it whether the caller still waits, and reports
     * its own outcome.
     */
    final class Pending extends GroupEvent.Propose implements SequenceMap.Numbered {
        private final long sequence;
        private final CompletableFuture<T> future;
        /** The term of a command, or the membership index of a change, at which this member must lead; 0 for any leader. */
        private long premise;
        private boolean waitsForFlush;
        /** The node loop may lower it. */
        private long deadlineTick;
        /** The term in which the core took the proposal; 0 before that. Node loop. */
        private long term;
        /** Its index, if this member has appended it as the leader; otherwise 0. Node loop. */
        private long index;
        /**
         * Written by the thread that ends the proposal. Before the core has the proposal, only the
         * node loop may end it.
         */
        private volatile boolean ended;

        private Pending(Bytes data, long sequence, CompletableFuture<T> future,
                long deadlineTick) {
            super(data);
            this.sequence = sequence;
            this.future = future;
            this.deadlineTick = deadlineTick;
        }

        private Pending(ConfChange change, long sequence, CompletableFuture<T> future,
                long deadlineTick) {
            super(change);
            this.sequence = sequence;
            this.future = future;
            this.deadlineTick = deadlineTick;
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        protected boolean isWanted() {
            if (premise != 0 && !leadsAt.test(premise)) {
                refuse(DropReason.LEADER_CHANGED);
            }
            return !ended;
        }

        @Override
        protected void proposed(ProposeOutcome outcome) {
            switch (outcome) {
                case ProposeOutcome.Appended(EntryId id) -> {
                    term = id.term();
                    index = id.index();
                }
                case ProposeOutcome.Forwarded(long _) -> term = coreTerm.getAsLong();
                case ProposeOutcome.Dropped(DropReason reason, long known) ->
                    PendingProposals.this.end(sequence, endings.refused(reason, known));
            }
        }

        /** Posts the proposal. Unless {@code assumed} is 0, the core takes it only while this member leads at that premise. */
        void post(Inbox inbox, long assumed, boolean isFlushedLater) {
            premise = assumed;
            waitsForFlush = isFlushedLater;
            inbox.post(this);
        }

        @Override
        public boolean waitsForFlush() {
            return waitsForFlush;
        }

        long term() {
            return term;
        }

        long index() {
            return index;
        }

        boolean isForwarded() {
            return term != 0 && index == 0;
        }

        void refuse(DropReason reason) {
            PendingProposals.this.refuse(sequence, reason);
        }

        /** Ends the proposal as unknown. */
        void giveUp() {
            PendingProposals.this.end(sequence,
                    endings.unknown(UnknownCause.TIMED_OUT, leader.getAsLong()));
        }

        /** Lets the proposal time out at {@code tick} at the latest. */
        void expireBy(long tick) {
            deadlineTick = Math.min(deadlineTick, tick);
            firstDeadlineTick = Math.min(firstDeadlineTick, tick);
        }

        private void end(T ending) {
            ended = true;
            future.complete(ending);
        }
    }

    private final SequenceMap<Pending> pending;
    private final AtomicLong sequence;
    private final Endings<T> endings;
    private final LongSupplier leader;
    private final LongSupplier coreTerm;
    private final LongPredicate leadsAt;
    /** No proposal times out before this tick. Node loop. */
    private long firstDeadlineTick;

    /**
     * Starts without proposals.
     *
     * @param firstSequence a random number, so that an earlier run of this member has not used
     *     the same numbers
     * @param leader returns the current leader's ID
     * @param coreTerm returns the core's term, on the node loop
     * @param leadsAt whether the core leads, and a proposal's premise holds; on the node loop
     */
    PendingProposals(long firstSequence, int countMax, Endings<T> endings, LongSupplier leader,
            LongSupplier coreTerm, LongPredicate leadsAt) {
        sequence = new AtomicLong(firstSequence);
        pending = new SequenceMap<>(countMax);
        this.endings = endings;
        this.leader = leader;
        this.coreTerm = coreTerm;
        this.leadsAt = leadsAt;
    }

    long nextSequence() {
        return sequence.incrementAndGet();
    }

    int count() {
        return pending.count();
    }

    /**
     * Adds a command that waits for the result of {@code sequence}. Returns null if too many
     * proposals are waiting.
     *
     * @param sealed the command in an {@link Envelope}
     * @param deadlineTick at least that of all earlier calls
     */
    @Nullable
    Pending command(Bytes sealed, long sequence, CompletableFuture<T> future,
            long deadlineTick) {
        return maybeAdd(new Pending(sealed, sequence, future, deadlineTick));
    }

    /**
     * Like {@link #command}, for a change of membership whose context is in an {@link Envelope}.
     */
    @Nullable
    Pending change(ConfChange sealed, long sequence, CompletableFuture<T> future,
            long deadlineTick) {
        return maybeAdd(new Pending(sealed, sequence, future, deadlineTick));
    }

    private @Nullable Pending maybeAdd(Pending added) {
        return pending.maybeAdd(added) ? added : null;
    }

    /** Frees the memory that earlier proposals have needed, if none is open. */
    void trim() {
        pending.trim();
    }

    /**
     * Removes the proposal {@code sequence} and completes it. Does nothing if it already has a
     * result.
     */
    void end(long sequence, T ending) {
        Pending ended = pending.remove(sequence);
        if (ended != null) {
            ended.end(ending);
        }
    }

    /**
     * Ends the proposal {@code sequence} as refused: it will never be committed.
     */
    void refuse(long sequence, DropReason reason) {
        if (pending.get(sequence) != null) {
            end(sequence, endings.refused(reason, leader.getAsLong()));
        }
    }

    /** The proposals that the core took before {@code term}, in their order. Node loop. */
    List<Pending> takenBefore(long term) {
        return Arrays.stream(pending.sequences()).mapToObj(pending::get)
                .filter(one -> one != null && one.term != 0 && one.term < term).toList();
    }

    /**
     * Ends the proposals that have timed out. If the core does not have a proposal yet, it ends as
     * refused: the core runs on the same loop, and asks whether the caller still waits before it
     * takes a proposal.
     */
    void expire(long nowTick) {
        if (nowTick < firstDeadlineTick || pending.count() == 0) {
            return; // To check all proposals at each tick would cost a busy member much time.
        }
        long first = Long.MAX_VALUE;
        for (long one : pending.sequences()) {
            Pending waiting = pending.get(one);
            if (waiting == null) {
                continue;
            }
            if (waiting.deadlineTick > nowTick) {
                first = Math.min(first, waiting.deadlineTick);
            } else if (waiting.term == 0) {
                waiting.refuse(DropReason.NO_LEADER);
            } else {
                waiting.giveUp();
            }
        }
        firstDeadlineTick = first == Long.MAX_VALUE ? nowTick : first;
    }

    /** Ends all proposals as unknown, because the member stops. */
    void stop() {
        for (long one : pending.sequences()) {
            end(one, endings.unknown(UnknownCause.STOPPED, leader.getAsLong()));
        }
    }
}
