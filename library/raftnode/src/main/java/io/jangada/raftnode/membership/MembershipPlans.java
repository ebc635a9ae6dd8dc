// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import static io.jangada.raftnode.membership.MembershipSteps.NEXT;
import static io.jangada.raftnode.membership.MembershipSteps.together;
import static io.jangada.raftnode.membership.MembershipSteps.when;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.membership.AddressCheck.Claim;
import io.jangada.raftnode.membership.MembershipStep.Verdict;
import io.jangada.raftnode.protocol.internal.ChangeRequest;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists the steps of one call of {@code Membership}, which describes them. Immutable.
 *
 * @param exclusive keeps other calls from changing the voters until this one ends
 */
record MembershipPlans(MembershipSteps steps, MembershipStep exclusive) {
    List<MembershipStep> ofOwn(ChangeRequest change) {
        MembershipStep routed = steps.routed(change, view -> change.verb().hasAttachment()
                || (change.verb() == ChangeRequest.Verb.REMOVE
                        && view.config().learners().contains(change.leaving())));
        // This host shows a new address only once it has found the member there.
        return change.verb() == ChangeRequest.Verb.UPDATE
                ? of(change, when(view -> !view.leads(),
                        steps.addressChecked(change.member(), Claim.ANNOUNCED)), routed)
                : of(change, routed);
    }

    /** Only a leader begins a forwarded call, so two members that take each other for the leader make no loop. */
    List<MembershipStep> ofForwarded(ChangeRequest change) {
        return of(change, together(onLeader(), steps.currentView()));
    }

    /** Removes a member without a look at the quorum. A leader that leaves steps down, and its successor makes the last step. */
    List<MembershipStep> ofUncheckedRemoval(long id) {
        return List.of(together(onLeader(), steps.currentView()), known(id),
                removal(id, () -> exclusive));
    }

    private List<MembershipStep> of(ChangeRequest change, MembershipStep... first) {
        List<MembershipStep> rest = switch (change.verb()) {
            case ADD_LEARNER -> addLearner(change.member(), change.attachment());
            case UPDATE -> update(change.member(), change.attachment());
            case ADD_VOTER -> addVoter(change.member(), change.within());
            case PROMOTE -> promote(change.joining());
            case REMOVE -> remove(change.leaving());
            case REPLACE -> replace(change.leaving(), change.member(), change.within());
            case MOVE -> move(change);
        };
        return Stream.concat(Stream.of(first), rest.stream()).toList();
    }

    private List<MembershipStep> addLearner(Member member, Bytes attachment) {
        MembershipStep isNew = unlessThere(member, view -> view.config().isVoter(member.id())
                || (view.isLearner(member.id()) && !hasOtherAddress(member)));
        return List.of(isNew, present(member), asLearner(isNew, member, attachment),
                steps.settled());
    }

    private List<MembershipStep> update(Member member, Bytes attachment) {
        ConfChange update = change(ConfChangeType.UPDATE_NODE, member, attachment);
        return List.of(known(member.id()), steps.addressChecked(member, Claim.ANNOUNCED),
                steps.propose(known(member.id()), _ -> Optional.of(update)));
    }

    private List<MembershipStep> addVoter(Member member, Duration within) {
        return List.of(exclusive,
                unlessThere(member, view -> view.config().isVoter(member.id())),
                present(member), asLearner(onLeader(), member, Bytes.EMPTY), steps.settled(),
                steps.caughtUp(member, within), present(member),
                promotion(member.id(), List.of(member)), steps.settled());
    }

    private List<MembershipStep> promote(long id) {
        return List.of(exclusive,
                view -> view.config().isVoter(id)
                        ? refusal(view, ChangeRefusal.ALREADY_THERE, id)
                        : unlessMember(view, id),
                steps.caughtUp(id), promotion(id, List.of()), steps.settled());
    }

    private List<MembershipStep> remove(long id) {
        Predicate<MembershipView> votesHere = view -> id == view.member()
                && view.config().isVoter(id);
        return List.of(known(id), when(votesHere, quorumWithout(id)),
                when(votesHere, steps.handedOver()), removal(id), steps.settled());
    }

    private List<MembershipStep> replace(long dead, Member member, Duration within) {
        return List.of(exclusive, known(dead),
                unlessThere(member, view -> view.config().isVoter(member.id())),
                view -> view.member() == dead
                        ? refusal(view, ChangeRefusal.LEADS, dead)
                        : NEXT,
                present(member), asLearner(onLeader(), member, Bytes.EMPTY), steps.settled(),
                steps.caughtUp(member, within), present(member),
                swap(dead, member), steps.settled(),
                removal(dead), steps.settled());
    }

    private List<MembershipStep> move(ChangeRequest change) {
        long from = change.leaving();
        Member to = change.member();
        Predicate<MembershipView> oldVotes = view -> view.config().isVoter(from);
        Predicate<MembershipView> newWaits = view -> !view.config().isVoter(to.id());
        Predicate<MembershipView> leaves = view -> from == view.member();
        return List.of(exclusive, steps.settled(),
                view -> unlessMovable(view, from, to.id()),
                present(to), when(newWaits, asLearner(onLeader(), to, Bytes.EMPTY)),
                when(newWaits, steps.caughtUp(to, change.within())), present(to),
                when(leaves, quorumAfterSwap(from, to)),
                // The only voter needs a second one to hand over to.
                when(newWaits.and(view -> view.config().incoming().size() == 1),
                        promotion(to.id(), List.of(to))),
                steps.settled(),
                when(leaves, steps.quorumKept(voters -> voters)), when(leaves, steps.handedOver()),
                when(leaves, passedOn(change)),
                when(oldVotes.or(newWaits), swap(from, to)), steps.settled(),
                removal(from), steps.settled());
    }

    /** If this member no longer leads, lets its successor make the {@code rest} of the call. */
    private MembershipStep passedOn(ChangeRequest rest) {
        return when(view -> !view.leads(), steps.routed(rest, _ -> true));
    }

    private static MembershipStep known(long id) {
        return view -> unlessMember(view, id);
    }

    private static Verdict unlessMovable(MembershipView view, long from, long to) {
        if (!view.config().isVoter(to)) {
            return unlessMember(view, from);
        }
        // An earlier call may just have made the joint change, in which both members vote.
        return view.config().incoming().contains(from) && view.config().incoming().size() > 2
                ? refusal(view, ChangeRefusal.ALREADY_THERE, to)
                : NEXT;
    }

    private static Verdict refusal(MembershipView view, ChangeRefusal reason, long id) {
        return MembershipSteps.refused(reason, view, describe(view, id));
    }

    private static Verdict unlessMember(MembershipView view, long id) {
        return view.isMember(id) ? NEXT : refusal(view, ChangeRefusal.UNKNOWN_MEMBER, id);
    }

    private static MembershipStep onLeader() {
        return view -> view.leads() ? NEXT : MembershipSteps.notLeader(view);
    }

    private MembershipStep unlessThere(Member member, Predicate<MembershipView> isThere) {
        return view -> {
            if (!isThere.test(view)) {
                return NEXT;
            }
            Member stored = steps.peers().book().member(member.id());
            String remedy = member.addresses().isEmpty() || stored.equals(member)
                    ? ""
                    : ". The member has the address " + stored.addresses()
                            + ": to change the address to "
                            + member.addresses() + ", update the member";
            return MembershipSteps.refused(ChangeRefusal.ALREADY_THERE, view,
                    describe(view, member.id()) + remedy);
        };
    }

    private static String describe(MembershipView view, long id) {
        String role = view.config().isVoter(id)
                ? "a voter"
                : view.isMember(id) ? "a learner" : "not";
        return "member " + Long.toHexString(id) + " is " + role + " in the configuration "
                + view.config();
    }

    /* Calls check again after the catch-up: a member that starts late tells its real address, and catches up there. */
    private MembershipStep present(Member member) {
        return steps.addressChecked(member, Claim.PRESENT);
    }

    /** Adds the learner, or corrects its address. */
    private MembershipStep asLearner(MembershipStep guard, Member member, Bytes attachment) {
        ConfChange addition = change(ConfChangeType.ADD_LEARNER_NODE, member, attachment);
        ConfChange correction = change(ConfChangeType.UPDATE_NODE, member, attachment);
        return steps.propose(guard, view -> view.isMember(member.id())
                ? Optional.of(correction).filter(_ -> hasOtherAddress(member))
                : Optional.of(addition));
    }

    private boolean hasOtherAddress(Member member) {
        return !member.addresses().isEmpty()
                && !member.addresses().equals(steps.peers().addresses(member.id()).current());
    }

    /** A repair may have promoted the member while this call waited. */
    private MembershipStep promotion(long id, List<Member> addresses) {
        ConfChange promotion = joint(List.of(single(ConfChangeType.ADD_NODE, id)), addresses);
        return steps.propose(together(known(id), steps.quorumKept(voters -> voters.with(id))),
                view -> Optional.of(promotion)
                        .filter(_ -> !view.config().incoming().contains(id)));
    }

    private MembershipStep swap(long from, Member to) {
        ConfChange swap = joint(List.of(single(ConfChangeType.ADD_LEARNER_NODE, from),
                single(ConfChangeType.ADD_NODE, to.id())),
                List.of(to));
        return steps.propose(
                together(known(from), known(to.id()), quorumAfterSwap(from, to)),
                _ -> Optional.of(swap));
    }

    private MembershipStep quorumAfterSwap(long from, Member to) {
        return steps.quorumKept(voters -> voters.without(from).with(to.id()));
    }

    private MembershipStep quorumWithout(long id) {
        return together(exclusive, steps.quorumKept(voters -> voters.without(id)));
    }

    private MembershipStep removal(long id) {
        return removal(id, () -> quorumWithout(id));
    }

    /** Demotes the member if it votes, and removes it. A repair may promote it in between, so this allows for a second demotion. */
    private MembershipStep removal(long id, Supplier<MembershipStep> demotionGuard) {
        MembershipStep givenUp = view -> MembershipSteps.refused(ChangeRefusal.CHANGE_IN_PROGRESS,
                view, "member " + Long.toHexString(id)
                        + " was promoted to voter while it was being removed; retry the removal");
        return MembershipSteps.inTurn(stepOut(id, demotionGuard.get()),
                stepOut(id, demotionGuard.get()), stepOut(id, demotionGuard.get()),
                when(view -> stays(view, id), givenUp));
    }

    /** Demotes a voter, or removes a learner. */
    private MembershipStep stepOut(long id, MembershipStep demotionGuard) {
        Predicate<MembershipView> votes = view -> view.config().incoming().contains(id);
        MembershipStep change = steps.propose(
                view -> votes.test(view) ? demotionGuard.advance(view) : NEXT,
                view -> Optional.of(simple(single(votes.test(view)
                        ? ConfChangeType.ADD_LEARNER_NODE
                        : ConfChangeType.REMOVE_NODE, id), List.of())));
        return when(view -> stays(view, id),
                MembershipSteps.inTurn(passedOn(ChangeRequest.removal(id)), change));
    }

    /* This member may learn of its own removal only from a peer. */
    private static boolean stays(MembershipView view, long id) {
        return view.isMember(id) && !(id == view.member() && view.isRemoved());
    }

    private static ConfChange change(ConfChangeType type, Member member, Bytes attachment) {
        return new ConfChange.V2(ConfChangeTransition.AUTO,
                List.of(single(type, member.id())),
                MemberAddresses.encode(List.of(member), attachment));
    }

    private static ConfChange joint(List<ConfChangeSingle> steps, List<Member> addresses) {
        return new ConfChange.V2(ConfChangeTransition.JOINT_IMPLICIT, steps,
                MemberAddresses.encode(addresses));
    }

    private static ConfChange simple(ConfChangeSingle step, List<Member> addresses) {
        return new ConfChange.V2(ConfChangeTransition.AUTO, List.of(step),
                MemberAddresses.encode(addresses));
    }

    private static ConfChangeSingle single(ConfChangeType type, long id) {
        return new ConfChangeSingle(type, id);
    }
}
