// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raft.quorum.Vote;
import io.jangada.raft.quorum.VoteResult;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a leader whose process has ended, without an election timeout. Belongs to the core's
 * thread.
 *
 * <p>A follower that learns that the process has ended forgets its leader, and asks for pre-votes
 * at once. Members that still have the leader ignore that request (Raft thesis 4.2.3). So the term
 * rises only if a majority has lost the leader.
 *
 * <p>All followers learn this at about the same time, and would split their votes. So two such
 * candidates compare themselves: the one with the shorter log gives way. If the logs are equal, the
 * application's order decides.
 *
 * <p>With five or more voters, two rivals can each get a majority of pre-votes before they hear of
 * each other, and then split the votes. So the one that goes first campaigns again if a majority has
 * answered and no leader appears. If a campaign fails in another way, the members' random timeouts
 * decide as usual.
 */
final class Succession {
    /**
     * The ticks from the last vote to the next campaign. The first tick may come at once, so two
     * leave a rival that has won a whole tick to say so.
     */
    private static final int SPLIT_TICKS = 2;

    private final Raft raft;
    /**
     * This member's campaign to replace a leader that is gone. It is over once the role changes.
     */
    private @Nullable Role campaign;
    private Comparator<Long> precedence = Long::compareUnsigned;
    /** The term that this member's campaign is for; 0 once the member will not repeat it. */
    private long contestedTerm;
    /** The voters that have granted or refused their vote in that term. */
    private IdSet answered = IdSet.EMPTY;
    private int ticksSinceVote;

    Succession(Raft raft) {
        this.raft = raft;
    }

    /** Notes that the process of {@code peer} has ended. */
    void gone(long peer, Comparator<Long> order) {
        if (peer != raft.leader() || raft.roleName() != RoleName.FOLLOWER || !isAllowed()) {
            return;
        }
        raft.role().forgetLeader();
        if (raft.config().campaignDelayTicks() == 0) {
            precedence = order;
            startCampaign();
        }
    }

    private void startCampaign() {
        contestedTerm = raft.term() + 1;
        answered = IdSet.EMPTY;
        raft.election().start(Election.Cause.TIMEOUT);
        campaign = raft.roleName() == RoleName.PRE_CANDIDATE ? raft.role() : null;
    }

    /*
     * Whether the configuration allows an immediate campaign. Without pre-votes or check-quorum,
     * one member's false report would depose the leader. With leases, it would break a promise on
     * which the leader's reads rely.
     */
    private boolean isAllowed() {
        RaftConfig config = raft.config();
        return config.preVote() && config.checkQuorum() && config.readOnly() != ReadOnlyMode.LEASE;
    }

    /** Repeats the requests for pre-votes, or the whole campaign after a split vote. */
    void tick() {
        if (contestedTerm == 0) {
            return;
        }
        if (isCampaigning()) {
            askAgain();
        } else if (raft.leader() != 0 || raft.term() > contestedTerm) {
            contestedTerm = 0;
        } else if (hasMajorityAnswered() && ++ticksSinceVote == SPLIT_TICKS) {
            startCampaign();
        }
    }

    /* A voter may have lost the leader since it ignored the last request. */
    private void askAgain() {
        for (long voter : raft.tracker().voterIds()) {
            if (voter != raft.id()) {
                raft.election().askAgain(voter);
            }
        }
    }

    /* Until then, the votes may only be waiting for slow disks. */
    private boolean hasMajorityAnswered() {
        return raft.tracker().config().voters().voteResult(
                voter -> answered.contains(voter) ? Vote.GRANTED : Vote.MISSING) == VoteResult.WON;
    }

    /** Answers a request for a vote. If it comes from a rival that goes first, only the rival campaigns again. */
    void handleVoteRequest(Message.VoteRequest request) {
        if (request.term() == contestedTerm && !goesBefore(request.from(), request.last())) {
            contestedTerm = 0;
        }
        raft.election().handleRequest(VoteKind.VOTE, request.from(), request.term(),
                request.last());
    }

    /** Counts a vote or its refusal. */
    void handleVoteResponse(Message.VoteResponse response) {
        if (response.term() == contestedTerm && !answered.contains(response.from())) {
            answered = answered.with(response.from());
            ticksSinceVote = 0;
        }
        raft.role().handleVote(VoteKind.VOTE, response.from(), response.granted());
    }

    /** Answers a request for a pre-vote. If it comes from a rival, one of the two gives way. */
    void handlePreVoteRequest(Message.PreVoteRequest request) {
        Election election = raft.election();
        if (isCampaigning() && request.term() == raft.term() + 1) {
            if (goesBefore(request.from(), request.last())) {
                election.refuse(VoteKind.PRE_VOTE, request.from(), request.last());
                election.askAgain(request.from());
                return;
            }
            raft.becomeFollower(raft.term(), 0);
        }
        election.handleRequest(VoteKind.PRE_VOTE, request.from(), request.term(), request.last());
    }

    private boolean isCampaigning() {
        return campaign == raft.role();
    }

    private boolean goesBefore(long rival, EntryId last) {
        int byLog = raft.log().last().compareTo(last);
        return byLog != 0 ? byLog > 0 : precedence.compare(raft.id(), rival) < 0;
    }
}
