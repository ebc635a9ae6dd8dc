// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.DropReason;
import io.jangada.raft.RoleName;
import io.jangada.raft.TransferOutcome;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.Sleep;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** All that one group does about its leader beside Raft's own elections. Belongs to the node loop, except {@link #transfer} and the accessors. */
public final class Leadership implements GroupPart {
    private record Transfer(long to, CompletableFuture<TransferResult> result, long deadlineTick) {}

    private final Group group;
    private final Inbox inbox;
    private final Sleep sleep;
    private final NextLeader next;
    private final HandOver handOver;
    /** The open transfers to a named member. */
    private final List<Transfer> transfers = new ArrayList<>();
    /** Null once it is over. */
    private @Nullable FirstElection firstElection;

    public Leadership(Group group, Inbox inbox, Sleep sleep) {
        this.group = group;
        this.inbox = inbox;
        this.sleep = sleep;
        firstElection = new FirstElection(group.config(), group.memberId(), group.health()::counts,
                NextLeader.electionOrder(group.id(), group.health()), new ElectingCore());
        next = new NextLeader(group, this::transfer);
        handOver = new HandOver(group, inbox, next);
    }

    public NextLeader next() {
        return next;
    }

    public HandOver handOver() {
        return handOver;
    }

    /** Begins a transfer. It ends when {@code to} leads, or after two election timeouts. */
    public CompletableFuture<TransferResult> transfer(long to) {
        CompletableFuture<TransferResult> result = new GuardedFuture<>();
        inbox.post(new GroupEvent.Call(() -> begin(to, result), () -> refuseAsStopped(result)));
        return result;
    }

    private void begin(long to, CompletableFuture<TransferResult> result) {
        transfers.add(
                new Transfer(to, result, group.now() + 2L * group.config().electionTimeoutTicks()));
        group.node().transferLeader(to, outcome -> {
            if (outcome instanceof TransferOutcome.Dropped(DropReason reason, long leader)) {
                result.complete(new TransferResult.Refused(reason, leader));
            }
        });
        endTransfers();
    }

    private static void refuseAsStopped(CompletableFuture<TransferResult> result) {
        result.complete(new TransferResult.Refused(DropReason.STOPPED, 0));
    }

    private void endTransfers() {
        long leader = group.status().leader();
        for (Transfer open : transfers) {
            if (open.to() == leader) {
                open.result().complete(new TransferResult.Transferred(leader));
            } else if (open.deadlineTick() <= group.now()) {
                open.result().complete(new TransferResult.TimedOut(leader));
            }
        }
        transfers.removeIf(open -> open.result().isDone());
    }

    @Override
    public void start() {
        hurryFirstElection(0);
    }

    @Override
    public void tick(long nowTick) {
        hurryFirstElection(nowTick);
        next.tick(nowTick);
        endTransfers();
        handOver.advance();
    }

    private void hurryFirstElection(long nowTick) {
        FirstElection first = firstElection;
        if (first != null && group.status().votes()) {
            if (sleep.isPossible()) {
                first.skipNoTicks();
            }
            first.tick(nowTick, sleep.likelyLeader(), group.status().confState());
            firstElection = first.isOver() ? null : first;
        }
    }

    @Override
    public void leaderChanged(long leader) {
        next.leaderChanged(); // It must see its transfer still open.
        endTransfers();
        handOver.advance();
    }

    @Override
    public boolean isIdle() {
        return transfers.isEmpty() && handOver.isIdle();
    }

    @Override
    public void stop() {
        transfers.forEach(open -> refuseAsStopped(open.result()));
        transfers.clear();
        handOver.stop();
    }

    private final class ElectingCore implements FirstElection.Core {
        @Override
        public void campaign() {
            group.node().campaign();
        }

        @Override
        public boolean follows() {
            return group.core().basicStatus().softState().role() == RoleName.FOLLOWER;
        }

        @Override
        public void tick() {
            group.node().tick();
        }
    }
}
