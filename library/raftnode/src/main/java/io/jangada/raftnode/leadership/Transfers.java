// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.DropReason;
import io.jangada.raft.TransferOutcome;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.loops.GuardedFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The open transfers of leadership to a named member. Belongs to the node loop, except {@link #request}. */
public final class Transfers implements GroupPart {
    private static final TransferResult STOPPED = new TransferResult.Refused(DropReason.STOPPED, 0);

    private record Transfer(long to, long deadlineTick, CompletableFuture<TransferResult> future) {}

    private final Group group;
    private final GroupLoop loop;
    private final Node node;
    private final List<Transfer> open = new ArrayList<>();

    public Transfers(Group group, GroupLoop loop, Node node) {
        this.group = group;
        this.loop = loop;
        this.node = node;
    }

    /** Begins a transfer. It ends when {@code to} leads, or after two election timeouts. */
    public CompletableFuture<TransferResult> request(long to) {
        CompletableFuture<TransferResult> future = new GuardedFuture<>();
        loop.executeAlways(() -> {
            if (loop.isStopped()) {
                future.complete(STOPPED);
            } else {
                begin(to, future);
                leaderChanged(group.status().leader());
            }
        });
        if (loop.isStopped()) {
            future.complete(STOPPED);
        }
        return future;
    }

    private void begin(long to, CompletableFuture<TransferResult> future) {
        Transfer transfer = new Transfer(to,
                loop.now() + 2L * group.config().electionTimeoutTicks(), future);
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

    @Override
    public boolean isIdle() {
        return open.isEmpty();
    }

    @Override
    public void leaderChanged(long leader) {
        end(one -> one.to() == leader, new TransferResult.Transferred(leader));
    }

    @Override
    public void tick(long nowTick) {
        if (!isIdle()) {
            end(one -> one.deadlineTick() <= nowTick,
                    new TransferResult.TimedOut(group.status().leader()));
        }
    }

    @Override
    public void stop() {
        end(one -> true, STOPPED);
    }

    /* This also removes a transfer whose future the caller has cancelled. */
    private void end(Predicate<Transfer> hasEnded, TransferResult result) {
        List<Transfer> ended = open.stream().filter(hasEnded).toList();
        open.removeIf(hasEnded);
        ended.forEach(one -> one.future().complete(result));
    }
}
