// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.UnknownCause;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.ChangeAnswer;
import io.jangada.raftnode.protocol.internal.VoterChange;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.GroupPart;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.MembershipStep;
import io.jangada.raftnode.state.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of {@code Membership}, one at a time, and makes their steps. A call runs its steps one after the other. Any thread
 * may make steps and begin a call; the rest belongs to the node loop.
 */
public final class MembershipCalls implements GroupPart {
    private final Group group;
    private final Inbox inbox;
    private final Consumer<GroupEffect> effects;
    private final Peers peers;
    private final Questions questions;
    private GroupEvent.@Nullable ChangeMembers current;
    /** The position of the current call's step. */
    private int position;

    public MembershipCalls(Group group, Inbox inbox, Consumer<GroupEffect> effects, Peers peers,
            Questions questions) {
        this.group = group;
        this.inbox = inbox;
        this.effects = effects;
        this.peers = peers;
        this.questions = questions;
    }

    public CompletableFuture<ChangeResult> addLearner(Member member, Bytes attachment) {
        return run(plans().addLearner(member, attachment));
    }

    public CompletableFuture<ChangeResult> update(Member member, Bytes attachment) {
        return run(plans().update(member, attachment));
    }

    /** Begins a call of this member's application. The removal of a learner runs here, so it works while the leader waits for that learner. */
    public CompletableFuture<ChangeResult> begin(VoterChange change) {
        List<MembershipStep> steps = new ArrayList<>(plans().of(change));
        steps.addFirst(MembershipSteps.when(
                view -> change.verb() != VoterChange.Verb.REMOVE
                        || !view.config().learners().contains(change.leaving()),
                new Forwarding(change, group, inbox, peers, questions)));
        return run(steps);
    }

    /** Begins a call that a peer has forwarded. It goes no further, so two members that take each other for the leader make no loop. */
    public CompletableFuture<ChangeAnswer> answer(VoterChange change) {
        return run(plans().of(change))
                .thenApply(result -> new ChangeAnswer(group.status().membership().index(), result));
    }

    private MembershipPlans plans() {
        return new MembershipPlans(this, peers);
    }

    MembershipStep addressChecked(Member member, AddressCheck.Claim claim) {
        return new AddressCheck(member, claim, peers, inbox);
    }

    /** A step that proposes the change that {@code change} returns, if any. */
    MembershipStep propose(Function<MembershipView, Optional<ConfChange>> change) {
        return new MembershipSteps.Change(change, effects,
                group.config().electionTimeoutTicks());
    }

    MembershipStep caughtUp(Member member, Duration within) {
        return caughtUp(member.id(), within,
                member.addresses().isEmpty() ? "" : " at the address " + member.addresses());
    }

    private MembershipStep caughtUp(long id, Duration within, String place) {
        return new MembershipSteps.CaughtUp(id, group.config().electionTimeoutTicks(),
                group.ticksIn(within.toNanos()), "within " + within.toMillis() + " ms" + place);
    }

    /** A step that gives the member an election timeout to catch up. */
    MembershipStep caughtUp(long id) {
        return caughtUp(id,
                group.config().tick().multipliedBy(group.config().electionTimeoutTicks()), "");
    }

    MembershipStep quorumKept(UnaryOperator<IdSet> votersToCome) {
        return new MembershipSteps.QuorumKept(votersToCome, group.config().electionTimeoutTicks(),
                effects);
    }

    MembershipStep settled() {
        return new MembershipSteps.Settled(
                group.ticksIn(group.config().proposalTimeout().toNanos()));
    }

    MembershipStep handedOver() {
        return new MembershipSteps.HandedOver(effects);
    }

    private CompletableFuture<ChangeResult> run(List<MembershipStep> steps) {
        var call = new GroupEvent.ChangeMembers(steps, new GuardedFuture<>());
        inbox.post(call);
        return call.result();
    }

    public void requested(GroupEvent.ChangeMembers call) {
        if (isIdle()) {
            current = call;
            position = 0;
            advance();
        } else {
            call.result().complete(new ChangeResult.Refused(ChangeRefusal.CHANGE_IN_PROGRESS,
                    group.status().leader(), "another call is under way on this member"));
        }
    }

    /** Continues the call in progress, after an event for which it may be waiting. */
    public void advance() {
        if (isIdle()) {
            current = null;
        } else {
            effects.accept(new GroupEffect.AdvanceMembership());
        }
    }

    /** Checks the current step. The next one gets a new status. */
    public void check(Status core) {
        GroupEvent.ChangeMembers call = current;
        if (call == null || call.result().isDone()) {
            return;
        }
        if (position == call.steps().size()) {
            call.result().complete(new ChangeResult.Done(core.config().toConfState()));
            return;
        }
        var view = new MembershipView(group.memberId(), core, group.health(),
                group.status().isRemoved(), group.now());
        switch (call.steps().get(position).advance(view)) {
            case MembershipStep.Verdict.Next() -> {
                position++;
                advance();
            }
            case MembershipStep.Verdict.Wait() -> {
            }
            case MembershipStep.Verdict.End(ChangeResult result) -> call.result().complete(result);
        }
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
        return current == null || current.result().isDone();
    }

    @Override
    public void stop() {
        if (current != null) {
            current.result().complete(
                    new ChangeResult.Unknown(UnknownCause.STOPPED, group.status().leader()));
        }
    }
}
