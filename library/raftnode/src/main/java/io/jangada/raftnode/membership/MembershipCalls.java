// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.node.Node;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.MembershipResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.apply.Proposer;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.PeerHealth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of {@code Membership}, one at a time, and makes their steps. Thread-safe: the call in progress belongs to the node loop.
 */
public final class MembershipCalls implements GroupPart {
    private static final ChangeResult STOPPED = new ChangeResult.Refused(ChangeRefusal.STOPPED, 0,
            DropReason.STOPPED.name());

    private final Group group;
    private final GroupLoop loop;
    private final Node node;
    private final PeerHealth health;
    private final Proposer<?> proposer;
    private final HandOver handOver;
    private @Nullable MembershipCall current;

    public MembershipCalls(Group group, GroupLoop loop, Node node, PeerHealth health,
            Proposer<?> proposer, HandOver handOver) {
        this.group = group;
        this.loop = loop;
        this.node = node;
        this.health = health;
        this.proposer = proposer;
        this.handOver = handOver;
    }

    /** A step that proposes the change that {@code change} returns, if any. */
    public MembershipCall.Step propose(Function<MembershipView, Optional<ConfChange>> change) {
        return new MembershipSteps.Change(change, this::propose,
                group.config().electionTimeoutTicks());
    }

    private CompletableFuture<MembershipResult> propose(ConfChange change) {
        CompletableFuture<MembershipResult> result = proposer.propose(change);
        CompletableFuture<?> unusedEnd = result.thenRun(() -> loop.execute(this::advance));
        return result;
    }

    public MembershipCall.Step caughtUp(long id, Duration within) {
        return new MembershipSteps.CaughtUp(id, group.config().electionTimeoutTicks(),
                loop.ticksIn(within.toNanos()));
    }

    /** A step that gives the member an election timeout to catch up. */
    public MembershipCall.Step caughtUp(long id) {
        return caughtUp(id,
                group.config().tick().multipliedBy(group.config().electionTimeoutTicks()));
    }

    public MembershipCall.Step quorumKept(UnaryOperator<IdSet> votersToCome) {
        return new MembershipSteps.QuorumKept(votersToCome, group.config().electionTimeoutTicks(),
                node);
    }

    public MembershipCall.Step settled() {
        return new MembershipSteps.Settled(
                loop.ticksIn(group.config().proposalTimeout().toNanos()));
    }

    public MembershipCall.Step handedOver() {
        return new MembershipSteps.HandedOver(handOver);
    }

    /** Begins a call with these steps. */
    public CompletableFuture<ChangeResult> begin(List<MembershipCall.Step> steps) {
        CompletableFuture<ChangeResult> future = new GuardedFuture<>();
        loop.executeAlways(() -> begin(new MembershipCall(steps, future)));
        if (loop.isStopped()) {
            future.complete(STOPPED);
        }
        return future;
    }

    private void begin(MembershipCall call) {
        if (loop.isStopped()) {
            call.end(STOPPED);
        } else if (!isIdle()) {
            call.end(new ChangeResult.Refused(ChangeRefusal.CHANGE_IN_PROGRESS,
                    group.status().leader(), "another call is under way on this member"));
        } else {
            current = call;
            advance();
        }
    }

    /** Continues the call in progress, after an event for which it may be waiting. Node loop. */
    public void advance() {
        MembershipCall call = current;
        if (call == null || call.isOver()) {
            current = null;
            return;
        }
        CompletableFuture<?> unusedEnd = node.fullStatus().thenAccept(core -> {
            if (call.advance(new MembershipView(group.memberId(), core, health,
                    group.status().isRemoved(), loop.now()))) {
                advance();
            }
        });
    }

    @Override
    public void tick(long nowTick) {
        advance();
    }

    @Override
    public void leaderChanged(long leader) {
        advance();
    }

    @Override
    public boolean isIdle() {
        return current == null || current.isOver();
    }

    @Override
    public void stop() {
        if (current != null) {
            current.end(new ChangeResult.Unknown(UnknownCause.STOPPED, group.status().leader()));
        }
    }
}
