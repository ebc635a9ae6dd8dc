// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.reads;

import io.jangada.raft.DropReason;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.loops.ApplyLoop;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads whose index is applied, and that only wait for the apply loop. Their deadline needs no ticks, so they wake no group. Thread-safe: a
 * concurrent queue; the first to complete a read's future decides its result.
 */
public final class QueuedReads {
    private record Queued(CompletableFuture<ReadResult> permit, long deadlineNanos) {}

    private final Group group;
    private final Inbox inbox;
    private final ApplyLoop applyLoop;
    private final long timeoutNanos;
    private final Consumer<CompletableFuture<ReadResult>> ready;
    private final BiConsumer<CompletableFuture<ReadResult>, DropReason> refused;
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isDrainQueued = new AtomicBoolean();
    private final AtomicBoolean isTimerSet = new AtomicBoolean();

    /** @param ready runs on the apply loop */
    public QueuedReads(Group group, Inbox inbox, ApplyLoop applyLoop,
            Consumer<CompletableFuture<ReadResult>> ready,
            BiConsumer<CompletableFuture<ReadResult>, DropReason> refused) {
        this.group = group;
        this.inbox = inbox;
        this.applyLoop = applyLoop;
        this.ready = ready;
        this.refused = refused;
        timeoutNanos = group.config().proposalTimeout().toNanos();
    }

    public void add(CompletableFuture<ReadResult> permit) {
        queue.add(new Queued(permit, group.nanos() + timeoutNanos));
        if (!isDrainQueued.get() && isDrainQueued.compareAndSet(false, true)) {
            applyLoop.executeAlways(this::drain);
        }
        setTimer();
    }

    /* Later reads wait for the next task, so that they cannot keep the thread for ever. */
    private void drain() {
        isDrainQueued.set(false);
        for (int left = queue.size(); left > 0; left--) {
            Queued next = queue.poll();
            if (next != null) {
                ready.accept(next.permit());
            }
        }
    }

    private void setTimer() {
        if (!isTimerSet.get() && isTimerSet.compareAndSet(false, true)) {
            inbox.schedule(this::expire, timeoutNanos);
        }
    }

    /** Refuses the reads whose time is up. Node loop. */
    private void expire() {
        long nowNanos = group.nanos();
        for (Queued late = queue.peek(); late != null
                && late.deadlineNanos() - nowNanos <= 0; late = queue.peek()) {
            queue.remove(late);
            refused.accept(late.permit(), DropReason.LAGGING);
        }
        Queued first = queue.peek();
        if (first != null) {
            inbox.schedule(this::expire, Math.max(0, first.deadlineNanos() - nowNanos));
            return;
        }
        isTimerSet.set(false);
        if (!queue.isEmpty()) { // A read has come just now, and has found the timer set.
            setTimer();
        }
    }

    void stop() {
        for (Queued next = queue.poll(); next != null; next = queue.poll()) {
            refused.accept(next.permit(), DropReason.STOPPED);
        }
    }
}
