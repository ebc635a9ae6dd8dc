// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.RoleName;
import io.jangada.raftnode.TransferResult;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.Sleep;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** All that one group does about its leader beside Raft's own elections. Belongs to the node loop, except the accessors. */
public final class Leadership implements GroupPart {
    private record Transfer(GroupEvent.TransferLeadership call, long deadlineTick) {}

    private final Group group;
    private final Consumer<GroupEffect> effects;
    private final Sleep sleep;
    private final FirstElection firstElection;
    private final NextLeader next;
    private final HandOver handOver;
    /** The open transfers to a named member. */
    private final List<Transfer> transfers = new ArrayList<>();

    public Leadership(Group group, Inbox inbox, Consumer<GroupEffect> effects, Sleep sleep) {
        this.group = group;
        this.effects = effects;
        this.sleep = sleep;
        firstElection = new FirstElection(group.config(), group.memberId(), group.health()::counts,
                NextLeader.electionOrder(group.id(), group.health()), new CoreEffects());
        next = new NextLeader(group, inbox);
        handOver = new HandOver(group, effects, next);
    }

    public NextLeader next() {
        return next;
    }

    public HandOver handOver() {
        return handOver;
    }

    /** Begins a transfer. It ends when its target leads, or after two election timeouts. */
    public void transfer(GroupEvent.TransferLeadership call) {
        transfers.add(new Transfer(call, group.now() + 2L * group.config().electionTimeoutTicks()));
        effects.accept(new GroupEffect.TransferLeader(call.to(), call.result()));
        endTransfers();
    }

    private void endTransfers() {
        long leader = group.status().leader();
        for (Transfer open : transfers) {
            if (open.call().to() == leader) {
                open.call().result().complete(new TransferResult.Transferred(leader));
            } else if (open.deadlineTick() <= group.now()) {
                open.call().result().complete(new TransferResult.TimedOut(leader));
            }
        }
        transfers.removeIf(open -> open.call().result().isDone());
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
        if (group.status().votes()) {
            if (sleep.isPossible()) {
                firstElection.skipNoTicks();
            }
            firstElection.tick(nowTick, sleep.likelyLeader(), group.status().confState());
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
        transfers.forEach(open -> open.call().refuse());
        transfers.clear();
        handOver.stop();
    }

    private final class CoreEffects implements FirstElection.Core {
        @Override
        public void campaign() {
            effects.accept(new GroupEffect.StepCore(new LocalEvent.Campaign()));
        }

        @Override
        public boolean follows() {
            return group.core().basicStatus().softState().role() == RoleName.FOLLOWER;
        }

        @Override
        public void tick() {
            effects.accept(new GroupEffect.TickCore());
        }
    }
}
