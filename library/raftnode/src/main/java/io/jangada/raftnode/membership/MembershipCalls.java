// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.DropReason;
import io.jangada.raft.Status;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.leadership.HandOver;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.proposals.Proposals;
import io.jangada.raftnode.protocol.internal.ChangeAnswer;
import io.jangada.raftnode.protocol.internal.ChangeRequest;
import io.jangada.raftnode.reads.Reads;
import io.jangada.raftnode.snapshots.Compaction;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.MembershipView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of {@code Membership}. A call runs its steps one after the other. This member's application makes
 * one call at a time, and only one call at a time changes the voters. Other calls of peers run beside those, so a peer can remove or correct a
 * learner for which the leader waits. Any thread may begin a call; the rest belongs to the node loop.
 */
public final class MembershipCalls implements GroupPart {
    /** The greatest number of open calls; further ones are refused. */
    private static final int OPEN_MAX = 16;

    private record OpenCall(Queue<MembershipStep> remaining, boolean isOwn,
            CompletableFuture<ChangeResult> result) {}

    private final Group group;
    private final Inbox inbox;
    private final MembershipSteps steps;
    private final Promotions promotions;
    private final List<OpenCall> open = new ArrayList<>();
    /** The result of the last call that has begun to change the voters. */
    private @Nullable CompletableFuture<ChangeResult> voterChange;

    public MembershipCalls(Group group, Inbox inbox, Proposals<?> proposals, HandOver handOver,
            Peers peers, Questions questions, Reads reads, Compaction compaction) {
        this.group = group;
        this.inbox = inbox;
        steps = new MembershipSteps(group, proposals, handOver, peers, questions, reads, compaction,
                () -> inbox.post(this::advance));
        promotions = new Promotions(group);
    }

    /** Begins a call of this member's application. */
    public CompletableFuture<ChangeResult> begin(ChangeRequest change) {
        return post(plans -> plans.ofOwn(change), true);
    }

    /** Begins a removal on the leader, even if the remaining voters have no quorum. */
    public CompletableFuture<ChangeResult> removeUnchecked(long id) {
        return post(plans -> plans.ofUncheckedRemoval(id), true);
    }

    /** While this member leads, it promotes each learner among {@code voters} that has caught up. Replaces the earlier set. */
    public void intendVoters(Set<Long> voters) {
        inbox.post(() -> promotions.intend(voters));
    }

    /** Begins a call that a peer has forwarded. */
    public CompletableFuture<ChangeAnswer> answer(ChangeRequest change) {
        return post(plans -> plans.ofForwarded(change), false)
                .thenApply(end -> new ChangeAnswer(group.status().membership().index(), end));
    }

    private CompletableFuture<ChangeResult> post(
            Function<MembershipPlans, List<MembershipStep>> plan, boolean isOwn) {
        CompletableFuture<ChangeResult> result = new GuardedFuture<>();
        var plans = new MembershipPlans(steps, steps.exclusive(() -> maybeGiveTurn(result)));
        var call = new OpenCall(new ArrayDeque<>(plan.apply(plans)), isOwn, result);
        inbox.post(new GroupEvent.Call(() -> begin(call), () -> result.complete(
                new ChangeResult.Refused(ChangeRefusal.STOPPED, 0, DropReason.STOPPED.name()))));
        return result;
    }

    /** Lets {@code call} change the voters, unless another call does so. */
    private boolean maybeGiveTurn(CompletableFuture<ChangeResult> call) {
        boolean isFree = voterChange == null || voterChange.isDone();
        if (isFree) {
            voterChange = call;
        }
        return isFree;
    }

    private void begin(OpenCall call) {
        dropEnded();
        if (call.isOwn() && open.stream().anyMatch(OpenCall::isOwn)) {
            refuse(call,
                    "another membership change is in progress on this member; retry when it has finished");
        } else if (open.size() == OPEN_MAX) {
            refuse(call, OPEN_MAX
                    + " membership changes are already in progress on the leader; retry later");
        } else {
            open.add(call);
            advance();
        }
    }

    private void refuse(OpenCall call, String explanation) {
        call.result().complete(new ChangeResult.Refused(ChangeRefusal.CHANGE_IN_PROGRESS,
                group.status().leader(), explanation));
    }

    /** Continues the open calls, once the core has taken all that waits for it. Call it after an event for which they may be waiting. */
    public void advance() {
        dropEnded();
        if (!open.isEmpty()) {
            inbox.whenAnswered(group.node().fullStatus(), this::check);
        }
    }

    private void dropEnded() {
        open.removeIf(call -> call.result().isDone());
    }

    /** Checks the current step of each call. The next one gets a new status. */
    private void check(Status core) {
        dropEnded();
        List.copyOf(open).forEach(call -> check(call, core));
    }

    private void check(OpenCall call, Status core) {
        if (call.remaining().isEmpty()) {
            call.result().complete(new ChangeResult.Done(core.config().toConfState()));
            return;
        }
        switch (call.remaining().element().advance(view(core))) {
            case MembershipStep.Verdict.Next() -> {
                call.remaining().remove();
                advance();
            }
            case MembershipStep.Verdict.Wait() -> {
            }
            case MembershipStep.Verdict.End(ChangeResult result) -> call.result().complete(result);
        }
    }

    private MembershipView view(Status core) {
        return new MembershipView(group.memberId(), core, group.health(),
                group.status().isRemoved(), group.now());
    }

    /* An open call may be a removal, which has just made its member a learner. */
    @Override
    public void tick(long nowTick) {
        advance();
        if (open.isEmpty() && !promotions.waiting().isEmpty()) {
            promotions.due(view(group.core().status())).ifPresent(this::promote);
        }
    }

    /* Runs like a peer's call, so the application can make its own calls meanwhile. */
    private void promote(long id) {
        var _ = answer(ChangeRequest.promotion(id))
                .thenAccept(answer -> promotions.ended(id, answer.result()));
    }

    @Override
    public void leaderChanged(long leader) {
        promotions.leaderChanged();
        advance();
    }

    @Override
    public boolean isIdle() {
        return open.isEmpty() && promotions.waiting().isEmpty();
    }

    @Override
    public void stop() {
        var unknown = new ChangeResult.Unknown(UnknownCause.STOPPED, group.status().leader());
        List.copyOf(open).forEach(call -> call.result().complete(unknown));
    }
}
