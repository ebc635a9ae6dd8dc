// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.DropReason;
import io.jangada.raft.TransferOutcome;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.TransferResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Transfers of leadership that the application has requested and that have not ended. Belongs to
 * the node loop.
 */
public final class Transfers {
    private record Transfer(long to, long deadlineTick, CompletableFuture<TransferResult> future) {}

    private final List<Transfer> open = new ArrayList<>();
    private final Queue<CompletableFuture<TransferResult>> expected = new ConcurrentLinkedQueue<>();

    /** Call this before {@link #begin}, which a stop may overtake: {@link #stop} then answers {@code future}. Any thread. */
    public void expect(CompletableFuture<TransferResult> future) {
        expected.add(future);
        CompletableFuture<?> unusedEnd = future
                .whenComplete((result, failure) -> expected.removeIf(CompletableFuture::isDone));
    }

    /** Begins a transfer. It ends when {@code to} leads, or at {@code deadlineTick}. */
    public void begin(Node node, long to, long deadlineTick,
            CompletableFuture<TransferResult> future) {
        Transfer transfer = new Transfer(to, deadlineTick, future);
        open.add(transfer);
        node.transferLeader(to, outcome -> {
            switch (outcome) {
                case TransferOutcome.Accepted(long ignored) -> {
                }
                case TransferOutcome.Dropped(DropReason reason, long leader) -> {
                    open.remove(transfer);
                    future.complete(new TransferResult.Refused(reason, leader));
                }
            }
        });
    }

    /** Whether no transfer needs ticks. */
    public boolean isIdle() {
        return open.isEmpty();
    }

    public void leaderChanged(long leader) {
        end(one -> one.to() == leader, new TransferResult.Transferred(leader));
    }

    public void tick(long nowTick, long leader) {
        if (!isIdle()) {
            end(one -> one.deadlineTick() <= nowTick, new TransferResult.TimedOut(leader));
        }
    }

    public void stop() {
        open.clear();
        expected.forEach(
                future -> future.complete(new TransferResult.Refused(DropReason.STOPPED, 0)));
    }

    /* This also removes a transfer whose future the caller has cancelled. */
    private void end(Predicate<Transfer> hasEnded, TransferResult result) {
        List<Transfer> ended = open.stream().filter(hasEnded).toList();
        open.removeIf(hasEnded);
        ended.forEach(one -> one.future().complete(result));
    }
}
