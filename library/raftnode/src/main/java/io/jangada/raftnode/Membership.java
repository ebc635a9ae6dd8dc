// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.membership.MembershipSteps;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.MembershipStep;
import io.jangada.raftnode.state.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Changes a group's membership, with one call for each change. {@link RaftNode#membership} returns
 * it. A call checks that the change is safe, proposes the steps one by one, and waits for each;
 * {@link RaftNode#changeMembership} makes a single step without this (Raft thesis 4). Any thread
 * may call, and no call blocks. Each future completes: the given times bound the waiting, and the
 * proposal timeout bounds each step. The group's loops complete the futures.
 *
 * <p>Only the leader makes changes that could cost the group its quorum, because it knows which
 * members are active. Other members refuse such a call with {@link ChangeRefusal#NOT_LEADER} and
 * name the leader. They forward the addition and removal of learners. Each member runs one call at
 * a time.
 *
 * <p>The addresses of a new member are part of the change. Each member gives them to its network
 * when the change comes into force. A joining member gets the addresses of all others with its
 * first snapshot. The members disconnect from a removed member after an election timeout, so that
 * it can learn of its removal.
 */
public final class Membership {
    private final MembershipCalls calls;

    Membership(MembershipCalls calls) {
        this.calls = calls;
    }

    /** Adds a learner, which receives the log and does not vote. Any member takes this call. */
    public CompletableFuture<ChangeResult> addLearner(Member member) {
        return addLearner(member, Bytes.EMPTY);
    }

    /**
     * Like {@link #addLearner(Member)}.
     *
     * @param attachment data for the state machine, which gets it with the change: see {@link #note}
     */
    public CompletableFuture<ChangeResult> addLearner(Member member, Bytes attachment) {
        return calls.begin(List.of(
                MembershipSteps.check(view -> view.isMember(member.id())
                        ? refusal(view, ChangeRefusal.ALREADY_THERE, member.id())
                        : Optional.empty()),
                change(ConfChangeType.ADD_LEARNER_NODE, member, attachment), calls.settled()));
    }

    /**
     * Changes the addresses of a member. Any member takes this call. The new addresses hold for all groups on the
     * hosts of this group. At its next start, a host takes the addresses in its configuration.
     *
     * @param attachment data for the state machine, which gets it with the change: see {@link #note}
     */
    public CompletableFuture<ChangeResult> update(Member member, Bytes attachment) {
        return calls.begin(List.of(MembershipSteps.check(view -> unlessMember(view, member.id())),
                change(ConfChangeType.UPDATE_NODE, member, attachment)));
    }

    /**
     * Adds a voter. The member first becomes a learner, unless it is one. Once it has caught up, it
     * becomes a voter through a joint configuration (Raft thesis 4.2.1). Only the leader takes this
     * call.
     *
     * @param within the time in which the member must catch up; otherwise it stays a learner
     */
    public CompletableFuture<ChangeResult> addVoter(Member member, Duration within) {
        return calls.begin(List.of(
                MembershipSteps.check(view -> view.config().isVoter(member.id())
                        ? refusal(view, ChangeRefusal.ALREADY_THERE, member.id())
                        : Optional.empty()),
                onLeader(), learnerFirst(member), calls.settled(),
                calls.caughtUp(member.id(), within),
                calls.quorumKept(voters -> voters.with(member.id())),
                joint(List.of(single(ConfChangeType.ADD_NODE, member.id())),
                        List.of(member)),
                calls.settled()));
    }

    /**
     * Makes a learner a voter, through a joint configuration. The learner must have caught up, or
     * do so within an election timeout. Only the leader takes this call.
     */
    public CompletableFuture<ChangeResult> promote(long id) {
        return calls.begin(List.of(
                MembershipSteps.check(view -> view.config().isVoter(id)
                        ? refusal(view, ChangeRefusal.ALREADY_THERE, id)
                        : unlessMember(view, id)),
                onLeader(), calls.caughtUp(id), calls.quorumKept(voters -> voters.with(id)),
                joint(List.of(single(ConfChangeType.ADD_NODE, id)), List.of()), calls.settled()));
    }

    /**
     * Removes a member. Only the leader removes a voter. If the leader itself is to be removed, it
     * first hands over leadership, and then asks its successor. Stop the removed member afterwards.
     * It can return as a new member with another ID and empty directories or, if its host has other
     * groups, after {@link RaftHost#destroy}.
     *
     * <p>A voter first becomes a learner. It leaves once it learns that its removal is committed,
     * for which a quorum of the remaining voters suffices. Their logs have the demotion before the
     * removal. So no member ever waits for the vote of a removed one, whichever members crash in
     * between.
     */
    public CompletableFuture<ChangeResult> remove(long id) {
        ConfChange demotion = simple(single(ConfChangeType.ADD_LEARNER_NODE, id), List.of());
        MembershipStep quorumKept = calls.quorumKept(voters -> voters.without(id));
        MembershipStep handedOver = calls.handedOver();
        return calls.begin(List.of(
                MembershipSteps.check(view -> unlessMember(view, id)),
                view -> view.config().isVoter(id) ? quorumKept.advance(view) : MembershipSteps.NEXT,
                view -> id == view.member() && view.config().isVoter(id)
                        ? handedOver.advance(view)
                        : MembershipSteps.NEXT,
                calls.propose(view -> view.config().isVoter(id)
                        ? Optional.of(demotion)
                        : Optional.empty()),
                removal(id), calls.settled()));
    }

    /**
     * Replaces a dead member. The new member catches up as a learner, and then takes the place of
     * the dead one in one joint change, so that the group always has as many voters as before. The
     * dead member becomes a learner, and is then removed: see {@link #remove}. Only the leader
     * takes this call.
     *
     * @param within the time in which the new member must catch up; otherwise it stays a
     *     learner
     */
    public CompletableFuture<ChangeResult> replace(long dead, Member member, Duration within) {
        if (dead == member.id()) {
            throw new IllegalArgumentException("member " + Long.toHexString(dead)
                    + " cannot replace itself: a member that lost its data needs a new id");
        }
        return calls.begin(List.of(
                MembershipSteps.check(view -> unlessMember(view, dead)),
                MembershipSteps.check(view -> view.config().isVoter(member.id())
                        ? refusal(view, ChangeRefusal.ALREADY_THERE, member.id())
                        : Optional.empty()),
                onLeader(),
                MembershipSteps.check(view -> view.member() == dead
                        ? refusal(view, ChangeRefusal.LEADS, dead)
                        : Optional.empty()),
                learnerFirst(member), calls.settled(), calls.caughtUp(member.id(), within),
                calls.quorumKept(voters -> voters.without(dead).with(member.id())),
                joint(List.of(single(ConfChangeType.ADD_LEARNER_NODE, dead),
                        single(ConfChangeType.ADD_NODE, member.id())), List.of(member)),
                calls.settled(), removal(dead), calls.settled()));
    }

    /**
     * Moves a voter to another host, on which you have started the group with {@link GroupStart#JOIN}. The new member catches up as a
     * learner, takes the vote of {@code from} in one joint change, and {@code from} is removed. A leader that moves hands over first. Only
     * the leader takes this call. Afterwards, stop and {@linkplain RaftHost#destroy destroy} the group on the old host.
     *
     * <p>After an unknown result or a passing refusal, repeat the call on the current leader. It continues with the step that is missing,
     * and is done at once if none is.
     *
     * <p>If both members vote, the call is refused, unless they are the only voters: a group's only voter moves through that state.
     *
     * @param within the time in which the new member must catch up; otherwise it stays a learner
     * @throws IllegalArgumentException if both are the same member
     */
    public CompletableFuture<ChangeResult> move(long from, Member to, Duration within) {
        if (from == to.id()) {
            throw new IllegalArgumentException(
                    "member " + Long.toHexString(from) + " cannot move to itself");
        }
        Predicate<MembershipView> oldVotes = view -> view.config().isVoter(from);
        Predicate<MembershipView> newWaits = view -> !view.config().isVoter(to.id());
        ConfChangeSingle promotion = single(ConfChangeType.ADD_NODE, to.id());
        MembershipStep swap = joint(
                List.of(single(ConfChangeType.ADD_LEARNER_NODE, from), promotion),
                List.of(to));
        return calls.begin(List.of(onLeader(), calls.settled(),
                MembershipSteps.check(view -> unlessMovable(view, from, to.id())),
                MembershipSteps.when(newWaits, learnerFirst(to)),
                MembershipSteps.when(newWaits, calls.caughtUp(to.id(), within)),
                MembershipSteps.when(oldVotes.or(newWaits),
                        calls.quorumKept(voters -> voters.without(from).with(to.id()))),
                // The only voter needs a second one to hand over to.
                MembershipSteps.when(newWaits.and(view -> view.config().incoming().size() == 1),
                        joint(List.of(promotion), List.of(to))),
                calls.settled(),
                MembershipSteps.when(view -> from == view.member(),
                        calls.quorumKept(voters -> voters)),
                MembershipSteps.when(view -> from == view.member(),
                        calls.handedOver()),
                MembershipSteps.when(oldVotes.or(newWaits), swap), calls.settled(),
                MembershipSteps.when(view -> view.isMember(from), removal(from)), calls.settled()));
    }

    private static Optional<ChangeResult> unlessMovable(MembershipView view, long from, long to) {
        if (!view.config().isVoter(to)) {
            return unlessMember(view, from);
        }
        // An earlier call may just have made the joint change, in which both members vote.
        return view.config().incoming().contains(from) && view.config().incoming().size() > 2
                ? refusal(view, ChangeRefusal.ALREADY_THERE, to)
                : Optional.empty();
    }

    /**
     * The members whose addresses {@code change} has; empty if this class did not make the change.
     */
    public static List<Member> members(ConfChange change) {
        return MemberAddresses.decode(change.context());
    }

    /** The data that {@code change} has for the state machine; may be empty. */
    public static Bytes note(ConfChange change) {
        return MemberAddresses.attachment(change.context());
    }

    /**
     * The log entry for a change of one member, for a log that is converted from another program's.
     * The change takes effect in one step and without checks, so it must fit the membership at its
     * place in the log. The state machine gets it as a {@link ConfChange.V1}. No caller waits for
     * its result.
     *
     * @param attachment data for the state machine: see {@link #note}
     */
    public static Entry entry(EntryId id, ConfChangeType type, Member member, Bytes attachment) {
        ConfChange change = ConfChangeEntries.seal(new ConfChange.V1(0, single(type, member.id()),
                MemberAddresses.encode(List.of(member), attachment)), 0, id.index());
        return new Entry(id.term(), id.index(), change.entryType(), ConfChangeCodec.encode(change));
    }

    private static Optional<ChangeResult> refusal(MembershipView view, ChangeRefusal reason,
            long id) {
        return Optional.of(new ChangeResult.Refused(reason, view.leader(),
                "member " + Long.toHexString(id) + " in " + view.config()));
    }

    private static Optional<ChangeResult> unlessMember(MembershipView view, long id) {
        return view.isMember(id)
                ? Optional.empty()
                : refusal(view, ChangeRefusal.UNKNOWN_MEMBER, id);
    }

    private static MembershipStep onLeader() {
        return view -> view.leads() ? MembershipSteps.NEXT : MembershipSteps.notLeader(view);
    }

    private MembershipStep learnerFirst(Member member) {
        ConfChange change = simple(single(ConfChangeType.ADD_LEARNER_NODE, member.id()),
                List.of(member));
        return calls.propose(view -> view.isLearner(member.id())
                ? Optional.empty()
                : Optional.of(change));
    }

    private MembershipStep removal(long id) {
        ConfChange change = simple(single(ConfChangeType.REMOVE_NODE, id), List.of());
        return calls.propose(view -> Optional.of(change));
    }

    private MembershipStep change(ConfChangeType type, Member member, Bytes attachment) {
        ConfChange change = new ConfChange.V2(ConfChangeTransition.AUTO,
                List.of(single(type, member.id())),
                MemberAddresses.encode(List.of(member), attachment));
        return calls.propose(view -> Optional.of(change));
    }

    private MembershipStep joint(List<ConfChangeSingle> steps, List<Member> addresses) {
        ConfChange change = new ConfChange.V2(ConfChangeTransition.JOINT_IMPLICIT, steps,
                MemberAddresses.encode(addresses));
        return calls.propose(view -> Optional.of(change));
    }

    private static ConfChange simple(ConfChangeSingle step, List<Member> addresses) {
        return new ConfChange.V2(ConfChangeTransition.AUTO, List.of(step),
                MemberAddresses.encode(addresses));
    }

    private static ConfChangeSingle single(ConfChangeType type, long id) {
        return new ConfChangeSingle(type, id);
    }
}
