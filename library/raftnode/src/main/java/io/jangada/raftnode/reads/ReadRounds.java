// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.reads;

import io.jangada.raft.DropReason;
import io.jangada.raft.ReadState;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.state.AppliedIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads. One ReadIndex request at a time serves all reads that were waiting when it
 * began: this is a round (Raft thesis 6.4; etcd: linearizableReadLoop). Later reads wait for the
 * next round, because the index of this one may be too old for them. If a round gets no answer, it
 * repeats its request after a while, and as soon as another leader is known. An answer to any of
 * these requests serves the round, because all its reads are older than the requests. Any thread
 * may call {@link #read}; the rest belongs to the node loop.
 */
final class ReadRounds {

    /** The last thing that a read waits for. */
    enum Need {
        /** A quorum has confirmed the index. */
        QUORUM,
        /** The index is applied. If it already is, the node loop permits the read. */
        APPLIED_INDEX,
        /** The index is applied, and the apply loop permits the read. */
        APPLY_LOOP
    }

    /** One read. */
    record Read(CompletableFuture<ReadResult> future, long deadlineTick, Need need) {}

    /**
     * Reads that share one confirmation by a quorum. The list only changes on the node loop, and
     * only before the round has an index.
     */
    static final class Round implements AppliedIndex.Waiter {
        private final List<Read> reads;
        private final long number;
        private boolean asked;
        private long askedTick;

        Round(List<Read> reads, long number) {
            this.reads = reads;
            this.number = number;
        }

        /**
         * The state machine has applied all entries that were committed when these reads began.
         * Apply loop.
         */
        @Override
        public void ready(long index) {
            ReadResult ready = new ReadResult.Ready(index);
            for (Read read : reads) {
                read.future().complete(ready);
            }
        }

        /**
         * Like {@link #ready}, for the reads that need not wait for the apply loop's turn. Node
         * loop.
         */
        void readyAtOnce(long index, long appliedIndex) {
            ReadResult ready = new ReadResult.Ready(index);
            for (Read read : reads) {
                if (read.need() == Need.QUORUM
                        || (read.need() == Need.APPLIED_INDEX && appliedIndex >= index)) {
                    read.future().complete(ready);
                }
            }
        }

        @Override
        public boolean isOver() {
            return reads.stream().allMatch(read -> read.future().isDone());
        }
    }

    private final Executor nodeLoop;
    private final Consumer<Bytes> askCore;
    private final AppliedIndex applied;
    private final long run;
    private final int countMax;
    private final long retryTicks;
    private final Queue<Read> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicInteger count = new AtomicInteger();
    private final List<Round> confirmed = new ArrayList<>(0);
    private @Nullable Round round;
    private long rounds;
    private long asks;
    private long tick;

    /**
     * Starts without reads.
     *
     * @param askCore requests a read index under a context
     * @param run a random number for this run of the member, so that it ignores answers to an
     *     earlier run
     * @param retryTicks the number of ticks after which a round repeats its request
     */
    ReadRounds(Executor nodeLoop, Consumer<Bytes> askCore, AppliedIndex applied, long run,
            int countMax, long retryTicks) {
        this.nodeLoop = nodeLoop;
        this.askCore = askCore;
        this.applied = applied;
        this.run = run;
        this.countMax = countMax;
        this.retryTicks = retryTicks;
    }

    /** The number of reads without a result; any thread. */
    int count() {
        return count.get();
    }

    /** Begins {@code read}; any thread. */
    void read(Read read, long leader) {
        CompletableFuture<ReadResult> future = read.future();
        // Reads that wait for a slow state machine must leave room for those that do not.
        if (count.incrementAndGet() > (read.need() == Need.QUORUM ? 2L * countMax : countMax)) {
            count.decrementAndGet();
            future.complete(new ReadResult.Refused(DropReason.OVERLOADED, leader));
            return;
        }
        CompletableFuture<?> _ = future
                .whenComplete((_, _) -> count.decrementAndGet());
        waiting.offer(read);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            nodeLoop.execute(this::begin);
        }
    }

    /** Begins a round for the reads that wait, unless one is in progress. */
    private void begin() {
        scheduled.set(false);
        if (round == null && !waiting.isEmpty()) {
            round = new Round(takeWaiting(), ++rounds);
            ask(round);
        }
    }

    private List<Read> takeWaiting() {
        List<Read> reads = new ArrayList<>();
        for (Read read = waiting.poll(); read != null; read = waiting.poll()) {
            reads.add(read);
        }
        return reads;
    }

    private void ask(Round current) {
        current.asked = true;
        current.askedTick = tick;
        askCore.accept(context(current));
    }

    private Bytes context(Round current) {
        byte[] context = new byte[3 * Long.BYTES];
        ByteBuffer.wrap(context).putLong(run).putLong(current.number).putLong(++asks);
        return Bytes.wrap(context);
    }

    /** Takes the index of a round that a quorum has confirmed. */
    void confirmed(ReadState state) {
        Round current = round;
        if (current == null || !isOf(current, state.context())) {
            return;
        }
        round = null;
        current.readyAtOnce(state.index(), applied.index());
        if (!current.isOver()) {
            confirmed.add(current);
            applied.await(state.index(), current);
        }
        begin();
    }

    /** Records that the core has dropped a request. The round retries at the next tick, or when there is a leader, until its reads time out. */
    void dropped(Bytes context) {
        if (round != null && isOf(round, context)) {
            round.asked = false;
        }
    }

    private boolean isOf(Round current, Bytes context) {
        if (context.size() != 3 * Long.BYTES) {
            return false;
        }
        ByteBuffer fields = context.asByteBuffer();
        return fields.getLong() == run && fields.getLong() == current.number;
    }

    /** Repeats the request, because there is a new leader. */
    void leaderKnown() {
        if (round != null) {
            ask(round);
        }
    }

    /** Repeats requests without an answer, and refuses reads that have timed out. */
    void tick(long nowTick, long leader) {
        tick = nowTick;
        confirmed.forEach(one -> one.reads
                .forEach(read -> refuseIfLate(read, DropReason.LAGGING, leader)));
        if (confirmed.removeIf(Round::isOver)) {
            applied.forgetOver();
        }
        Round current = round;
        if (current == null) {
            return;
        }
        DropReason reason = leader == 0 ? DropReason.NO_LEADER : DropReason.NO_ANSWER;
        current.reads.removeIf(read -> refuseIfLate(read, reason, leader));
        if (current.reads.isEmpty()) {
            round = null;
            begin();
        } else if (!current.asked || tick - current.askedTick >= retryTicks) {
            ask(current);
        }
    }

    private boolean refuseIfLate(Read read, DropReason reason, long leader) {
        if (read.deadlineTick() > tick) {
            return false;
        }
        read.future().complete(new ReadResult.Refused(reason, leader));
        return true;
    }

    /** Refuses all reads. */
    void stop() {
        ReadResult refused = new ReadResult.Refused(DropReason.STOPPED, 0);
        takeWaiting().forEach(read -> read.future().complete(refused));
        if (round != null) {
            round.reads.forEach(read -> read.future().complete(refused));
            round = null;
        }
        confirmed.forEach(one -> one.reads.forEach(read -> read.future().complete(refused)));
        confirmed.clear();
    }
}
