// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Message;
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
 * application's order decides. This lasts for one campaign. If that fails, the members' random
 * timeouts decide as usual.
 */
final class Succession {
    private final Raft raft;
    /**
     * This member's campaign to replace a leader that is gone. It is over once the role changes.
     */
    private @Nullable Role campaign;
    private Comparator<Long> precedence = Long::compareUnsigned;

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
            raft.election().start(Election.Cause.TIMEOUT);
            campaign = raft.roleName() == RoleName.PRE_CANDIDATE ? raft.role() : null;
            precedence = order;
        }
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

    /** Asks again, because a voter may have lost the leader since it ignored the last request. */
    void tick() {
        if (isCampaigning()) {
            for (long voter : raft.tracker().voterIds()) {
                if (voter != raft.id()) {
                    raft.election().askAgain(voter);
                }
            }
        }
    }

    /** Answers a request for a pre-vote. If it comes from a rival, one of the two gives way. */
    void handlePreVoteRequest(Message.PreVoteRequest request) {
        Election election = raft.election();
        if (isCampaigning() && request.term() == raft.term() + 1) {
            if (goesBefore(request)) {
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

    private boolean goesBefore(Message.PreVoteRequest rival) {
        int byLog = raft.log().last().compareTo(rival.last());
        return byLog != 0 ? byLog > 0 : precedence.compare(raft.id(), rival.from()) < 0;
    }
}
