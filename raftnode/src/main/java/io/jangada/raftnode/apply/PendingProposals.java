// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.apply;

import io.jangada.raft.DropReason;
import io.jangada.raft.ProposeOutcome;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.node.Proposal;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.entries.Envelope;
import io.jangada.raftnode.loops.Interrupts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's proposals, or its changes of membership, that have no result yet, by sequence
 * number. Each gets exactly one result: from the caller that removes it from the map.
 *
 * <p>Once the core has a proposal, its result is unknown until the proposal is applied, even if the
 * leader changes. So this class never repeats a proposal; after its timeout, the proposal ends as
 * unknown.
 *
 * <p>Thread-safe.
 *
 * @param <T> the type of the results
 */
public final class PendingProposals<T> {

    /** Creates the results. */
    interface Endings<T> {
        T refused(DropReason reason, long leader);

        T unknown(UnknownCause cause, long leader);
    }

    /**
     * One proposal without a result. The core asks it whether the caller still waits, and reports
     * its own outcome.
     */
    final class Pending extends Proposal implements SequenceMap.Numbered {
        private final long sequence;
        private final CompletableFuture<T> future;
        private final long deadlineTick;
        /** Whether the core has taken the proposal, so that its result is unknown. Node loop. */
        private boolean atCore;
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
            return !ended;
        }

        @Override
        protected void proposed(ProposeOutcome outcome) {
            switch (outcome) {
                case ProposeOutcome.Appended(EntryId ignored) -> atCore = true;
                case ProposeOutcome.Forwarded(long ignored) -> atCore = true;
                case ProposeOutcome.Dropped(DropReason reason, long known) ->
                    PendingProposals.this.end(sequence, endings.refused(reason, known));
            }
        }

        private void end(T ending) {
            ended = true;
            future.complete(ending);
            Interrupts.clear();
        }
    }

    private final SequenceMap<Pending> pending = new SequenceMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong sequence;
    private final int countMax;
    private final Endings<T> endings;
    private final LongSupplier leader;
    /** No proposal times out before this tick. Node loop. */
    private long firstDeadlineTick;

    /**
     * Starts without proposals.
     *
     * @param firstSequence a random number, so that an earlier run of this member has not used
     *     the same numbers
     * @param leader returns the current leader's ID
     */
    public PendingProposals(long firstSequence, int countMax, Endings<T> endings,
            LongSupplier leader) {
        sequence = new AtomicLong(firstSequence);
        this.countMax = countMax;
        this.endings = endings;
        this.leader = leader;
    }

    public long nextSequence() {
        return sequence.incrementAndGet();
    }

    public int count() {
        return count.get();
    }

    /**
     * Adds a command that waits for the result of {@code sequence}. Returns null if too many
     * proposals are waiting.
     *
     * @param sealed the command in an {@link Envelope}
     * @param deadlineTick at least that of all earlier calls
     */
    @Nullable
    public Pending command(Bytes sealed, long sequence, CompletableFuture<T> future,
            long deadlineTick) {
        return isFull() ? null : add(new Pending(sealed, sequence, future, deadlineTick));
    }

    /**
     * Like {@link #command}, for a change of membership whose context is in an {@link Envelope}.
     */
    @Nullable
    public Pending change(ConfChange sealed, long sequence, CompletableFuture<T> future,
            long deadlineTick) {
        return isFull() ? null : add(new Pending(sealed, sequence, future, deadlineTick));
    }

    private boolean isFull() {
        boolean full = count.incrementAndGet() > countMax;
        if (full) {
            count.decrementAndGet();
        }
        return full;
    }

    private Pending add(Pending added) {
        pending.add(added);
        return added;
    }

    /**
     * Removes the proposal {@code sequence} and completes it. Does nothing if it already has a
     * result.
     */
    void end(long sequence, T ending) {
        Pending ended = pending.remove(sequence);
        if (ended != null) {
            count.decrementAndGet();
            ended.end(ending);
        }
    }

    /**
     * Ends the proposal {@code sequence} as refused: it is certainly not in the log, and will not
     * come into it.
     */
    void refuse(long sequence, DropReason reason) {
        if (pending.get(sequence) != null) {
            end(sequence, endings.refused(reason, leader.getAsLong()));
        }
    }

    /**
     * Ends the proposals that have timed out. If the core does not have a proposal yet, it ends as
     * refused: the core runs on the same loop, and asks whether the caller still waits before it
     * takes a proposal.
     */
    public void expire(long nowTick) {
        if (nowTick < firstDeadlineTick || count.get() == 0) {
            return; // To check all proposals at each tick would cost a busy member much time.
        }
        long first = Long.MAX_VALUE;
        for (long one : pending.sequences()) {
            Pending waiting = pending.get(one);
            if (waiting == null) {
                continue;
            }
            if (waiting.deadlineTick <= nowTick) {
                end(one, waiting.atCore
                        ? endings.unknown(UnknownCause.TIMED_OUT, leader.getAsLong())
                        : endings.refused(DropReason.NO_LEADER, leader.getAsLong()));
            } else {
                first = Math.min(first, waiting.deadlineTick);
            }
        }
        firstDeadlineTick = first == Long.MAX_VALUE ? nowTick : first;
    }

    /** Ends all proposals as unknown, because the member stops. */
    public void stop() {
        for (long one : pending.sequences()) {
            end(one, endings.unknown(UnknownCause.STOPPED, leader.getAsLong()));
        }
    }
}
