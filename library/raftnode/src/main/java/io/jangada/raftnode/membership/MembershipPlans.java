// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.membership.AddressCheck.Claim;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.VoterChange;
import io.jangada.raftnode.state.MembershipStep;
import io.jangada.raftnode.state.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Lists the steps of each call of {@code Membership}, which describes them. Immutable. */
record MembershipPlans(MembershipCalls calls, Peers peers) {
    List<MembershipStep> of(VoterChange change) {
        return switch (change.verb()) {
            case ADD_VOTER -> addVoter(change.member(), change.within());
            case PROMOTE -> promote(change.joining());
            case REMOVE -> remove(change.leaving());
            case REPLACE -> replace(change.leaving(), change.member(), change.within());
            case MOVE -> move(change.leaving(), change.member(), change.within());
        };
    }

    List<MembershipStep> addLearner(Member member, Bytes attachment) {
        return List.of(
                unlessThere(member, view -> view.config().isVoter(member.id())
                        || (view.isLearner(member.id()) && !hasOtherAddress(member))),
                present(member), asLearner(member, attachment), calls.settled());
    }

    List<MembershipStep> update(Member member, Bytes attachment) {
        ConfChange update = change(ConfChangeType.UPDATE_NODE, member, attachment);
        return List.of(MembershipSteps.check(view -> unlessMember(view, member.id())),
                calls.addressChecked(member, Claim.ANNOUNCED),
                calls.propose(view -> Optional.of(update)));
    }

    private List<MembershipStep> addVoter(Member member, Duration within) {
        return List.of(
                unlessThere(member, view -> view.config().isVoter(member.id())),
                onLeader(), present(member), asLearner(member, Bytes.EMPTY), calls.settled(),
                calls.caughtUp(member, within), present(member),
                calls.quorumKept(voters -> voters.with(member.id())),
                joint(List.of(single(ConfChangeType.ADD_NODE, member.id())),
                        List.of(member)),
                calls.settled());
    }

    private List<MembershipStep> promote(long id) {
        return List.of(
                MembershipSteps.check(view -> view.config().isVoter(id)
                        ? refusal(view, ChangeRefusal.ALREADY_THERE, id)
                        : unlessMember(view, id)),
                onLeader(), calls.caughtUp(id), calls.quorumKept(voters -> voters.with(id)),
                joint(List.of(single(ConfChangeType.ADD_NODE, id)), List.of()), calls.settled());
    }

    private List<MembershipStep> remove(long id) {
        ConfChange demotion = simple(single(ConfChangeType.ADD_LEARNER_NODE, id), List.of());
        MembershipStep quorumKept = calls.quorumKept(voters -> voters.without(id));
        MembershipStep handedOver = calls.handedOver();
        return List.of(
                MembershipSteps.check(view -> unlessMember(view, id)),
                view -> view.config().isVoter(id) ? quorumKept.advance(view) : MembershipSteps.NEXT,
                view -> id == view.member() && view.config().isVoter(id)
                        ? handedOver.advance(view)
                        : MembershipSteps.NEXT,
                calls.propose(view -> view.config().isVoter(id)
                        ? Optional.of(demotion)
                        : Optional.empty()),
                removal(id), calls.settled());
    }

    private List<MembershipStep> replace(long dead, Member member, Duration within) {
        return List.of(
                MembershipSteps.check(view -> unlessMember(view, dead)),
                unlessThere(member, view -> view.config().isVoter(member.id())),
                onLeader(),
                MembershipSteps.check(view -> view.member() == dead
                        ? refusal(view, ChangeRefusal.LEADS, dead)
                        : Optional.empty()),
                present(member), asLearner(member, Bytes.EMPTY), calls.settled(),
                calls.caughtUp(member, within), present(member),
                calls.quorumKept(voters -> voters.without(dead).with(member.id())),
                joint(List.of(single(ConfChangeType.ADD_LEARNER_NODE, dead),
                        single(ConfChangeType.ADD_NODE, member.id())), List.of(member)),
                calls.settled(), removal(dead), calls.settled());
    }

    private List<MembershipStep> move(long from, Member to, Duration within) {
        Predicate<MembershipView> oldVotes = view -> view.config().isVoter(from);
        Predicate<MembershipView> newWaits = view -> !view.config().isVoter(to.id());
        ConfChangeSingle promotion = single(ConfChangeType.ADD_NODE, to.id());
        MembershipStep swap = joint(
                List.of(single(ConfChangeType.ADD_LEARNER_NODE, from), promotion),
                List.of(to));
        return List.of(onLeader(), calls.settled(),
                MembershipSteps.check(view -> unlessMovable(view, from, to.id())),
                present(to), MembershipSteps.when(newWaits, asLearner(to, Bytes.EMPTY)),
                MembershipSteps.when(newWaits, calls.caughtUp(to, within)), present(to),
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
                MembershipSteps.when(view -> view.isMember(from), removal(from)), calls.settled());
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

    private static Optional<ChangeResult> refusal(MembershipView view, ChangeRefusal reason,
            long id) {
        return Optional.of(new ChangeResult.Refused(reason, view.leader(), describe(view, id)));
    }

    private static Optional<ChangeResult> unlessMember(MembershipView view, long id) {
        return view.isMember(id)
                ? Optional.empty()
                : refusal(view, ChangeRefusal.UNKNOWN_MEMBER, id);
    }

    private static MembershipStep onLeader() {
        return view -> view.leads() ? MembershipSteps.NEXT : MembershipSteps.notLeader(view);
    }

    private MembershipStep unlessThere(Member member, Predicate<MembershipView> isThere) {
        return view -> {
            if (!isThere.test(view)) {
                return MembershipSteps.NEXT;
            }
            Member stored = peers.book().member(member.id());
            String remedy = member.addresses().isEmpty() || stored.equals(member)
                    ? ""
                    : " has the address " + stored.addresses() + ": to change it to "
                            + member.addresses() + ", update the member";
            return MembershipSteps.refused(ChangeRefusal.ALREADY_THERE, view,
                    describe(view, member.id()) + remedy);
        };
    }

    private static String describe(MembershipView view, long id) {
        return "member " + Long.toHexString(id) + " in " + view.config();
    }

    /* Calls check again after the catch-up: a member that starts late tells its real address, and catches up there. */
    private MembershipStep present(Member member) {
        return calls.addressChecked(member, Claim.PRESENT);
    }

    /** Adds the learner, or corrects its address. */
    private MembershipStep asLearner(Member member, Bytes attachment) {
        ConfChange addition = change(ConfChangeType.ADD_LEARNER_NODE, member, attachment);
        ConfChange correction = change(ConfChangeType.UPDATE_NODE, member, attachment);
        return calls.propose(view -> view.isMember(member.id())
                ? Optional.of(correction).filter(ignored -> hasOtherAddress(member))
                : Optional.of(addition));
    }

    private boolean hasOtherAddress(Member member) {
        return !member.addresses().isEmpty()
                && !member.addresses().equals(peers.addresses(member.id()).current());
    }

    private MembershipStep removal(long id) {
        ConfChange change = simple(single(ConfChangeType.REMOVE_NODE, id), List.of());
        return calls.propose(view -> Optional.of(change));
    }

    private static ConfChange change(ConfChangeType type, Member member, Bytes attachment) {
        return new ConfChange.V2(ConfChangeTransition.AUTO,
                List.of(single(type, member.id())),
                MemberAddresses.encode(List.of(member), attachment));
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
