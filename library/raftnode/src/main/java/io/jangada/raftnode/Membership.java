// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.membership.MembershipCalls;
import io.jangada.raftnode.protocol.internal.ChangeRequest;
import io.jangada.raftnode.protocol.internal.ChangeRequest.Verb;
import io.jangada.raftnode.protocol.internal.ConfChangeEntries;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Changes a group's membership, with one call for each change. {@link RaftNode#membership} returns
 * it. A call checks that the change is safe, proposes the steps one by one, and waits for each;
 * {@link RaftNode#changeMembership} makes a single step without this (Raft thesis 4). Any thread
 * may call, and no call blocks. Each future completes: the given times bound the waiting, and the
 * proposal timeout bounds each step. The group's loops complete the futures.
 *
 * <p>Any member takes each call, one at a time. A follower forwards it to the leader, which alone knows the current members, and which of
 * them are active. It refuses with {@link ChangeRefusal#NOT_LEADER} if it reaches no leader, if the leader's release takes no changes of the
 * voters, or if the call exceeds 64 KiB.
 *
 * <p>If a member answers at a known address, and not at the given one, the call is refused with {@link ChangeRefusal#UNKNOWN_MEMBER}. To
 * correct the address of a learner, repeat the call that added it.
 *
 * <p>The addresses of a new member are part of the change. Each member gives them to its network
 * when the change comes into force. A joining member gets the addresses of all others with its
 * first snapshot.
 */
public final class Membership {
    private final MembershipCalls calls;

    Membership(MembershipCalls calls) {
        this.calls = calls;
    }

    /** Adds a learner, which receives the log and does not vote. */
    public CompletableFuture<ChangeResult> addLearner(Member member) {
        return addLearner(member, Bytes.EMPTY);
    }

    /**
     * Like {@link #addLearner(Member)}.
     *
     * @param attachment data for the state machine, which gets it with the change: see {@link #note}
     */
    public CompletableFuture<ChangeResult> addLearner(Member member, Bytes attachment) {
        return calls.begin(new ChangeRequest(Verb.ADD_LEARNER, member, attachment));
    }

    /**
     * Changes the addresses of a member. The new addresses hold for all groups on the
     * hosts of this group. Call this after the member has moved, or while it is down. The hosts keep the old address
     * until the member answers at the new one.
     *
     * @param attachment data for the state machine, which gets it with the change: see {@link #note}
     */
    public CompletableFuture<ChangeResult> update(Member member, Bytes attachment) {
        return calls.begin(new ChangeRequest(Verb.UPDATE, member, attachment));
    }

    /**
     * Adds a voter. The member first becomes a learner, unless it is one. Once it has caught up, it
     * becomes a voter through a joint configuration (Raft thesis 4.2.1).
     *
     * @param within the time in which the member must catch up; otherwise it stays a learner
     */
    public CompletableFuture<ChangeResult> addVoter(Member member, Duration within) {
        return calls
                .begin(new ChangeRequest(Verb.ADD_VOTER, 0, member.id(), member.addresses(),
                        within));
    }

    /**
     * Makes a learner a voter, through a joint configuration. The learner must have caught up, or
     * do so within an election timeout.
     */
    public CompletableFuture<ChangeResult> promote(long id) {
        return calls.begin(ChangeRequest.promotion(id));
    }

    /**
     * Removes a member. If the leader itself is to be removed, it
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
        return calls.begin(ChangeRequest.removal(id));
    }

    /**
     * Replaces a dead member. The new member catches up as a learner, and then takes the place of
     * the dead one in one joint change, so that the group always has as many voters as before. The
     * dead member becomes a learner, and is then removed: see {@link #remove}.
     *
     * @param within the time in which the new member must catch up; otherwise it stays a
     *     learner
     */
    public CompletableFuture<ChangeResult> replace(long dead, Member member, Duration within) {
        return calls.begin(
                new ChangeRequest(Verb.REPLACE, dead, member.id(), member.addresses(), within));
    }

    /**
     * Moves a voter to another host, on which you have started the group with {@link GroupStart#JOIN}. The new member catches up as a
     * learner, takes the vote of {@code from} in one joint change, and {@code from} is removed. A leader that moves hands over first.
     * Afterwards, stop and {@linkplain RaftHost#destroy destroy} the group on the old host.
     *
     * <p>After an unknown result or a passing refusal, repeat the call. It continues with the step that is missing,
     * and is done at once if none is.
     *
     * <p>If both members vote, the call is refused, unless they are the only voters: a group's only voter moves through that state.
     *
     * @param within the time in which the new member must catch up; otherwise it stays a learner
     * @throws IllegalArgumentException if both are the same member
     */
    public CompletableFuture<ChangeResult> move(long from, Member to, Duration within) {
        return calls.begin(new ChangeRequest(Verb.MOVE, from, to.id(), to.addresses(), within));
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
        ConfChange change = ConfChangeEntries
                .seal(new ConfChange.V1(0, new ConfChangeSingle(type, member.id()),
                        MemberAddresses.encode(List.of(member), attachment)), 0, id.index());
        return new Entry(id.term(), id.index(), change.entryType(), ConfChangeCodec.encode(change));
    }
}
