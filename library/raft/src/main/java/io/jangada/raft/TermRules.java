// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;

/**
 * Compares the terms before a {@link Role} handles a message (Raft thesis 3.3, 4.2.3, 9.6). Belongs
 * to the core's thread.
 */
final class TermRules {
    private final Raft raft;

    TermRules(Raft raft) {
        this.raft = raft;
    }

    /**
     * Adopts a higher term, and answers a lower one. Returns whether the role should handle
     * {@code message}.
     */
    boolean accept(Message message) {
        if (message.term() < raft.term() && !isUnstamped(message)) {
            answerLowerTerm(message);
            return false;
        }
        if (isUntimely(message)) {
            return false;
        }
        return message.term() <= raft.term() || acceptHigherTerm(message);
    }

    /**
     * Whether the message has no term: it is forwarded for a client, or refuses a pre-vote before
     * its sender knows any term.
     */
    private static boolean isUnstamped(Message message) {
        return message.term() == 0 && (message instanceof Message.Propose
                || message instanceof Message.ReadIndexRequest
                || message instanceof Message.TransferLeader
                || message instanceof Message.PreVoteResponse);
    }

    /** Whether this is a vote request that this member must ignore, even if its term is higher. */
    private boolean isUntimely(Message message) {
        if (message instanceof Message.VoteRequest m) {
            return !m.transfer() && isUntimely(VoteKind.VOTE, m.from(), m.term(), m.last());
        }
        return message instanceof Message.PreVoteRequest m
                && isUntimely(VoteKind.PRE_VOTE, m.from(), m.term(), m.last());
    }

    private boolean isUntimely(VoteKind kind, long from, long term, EntryId candidate) {
        if (term > raft.term() && raft.election().isInLease()) {
            raft.election().traceInLease(kind, from, candidate);
            return true;
        }
        if (raft.lease().isPromised()) {
            raft.tracer().voteIgnoredInPromise(kind, from, candidate, raft.term());
            return true;
        }
        return false;
    }

    private boolean acceptHigherTerm(Message message) {
        if (message instanceof Message.PreVoteRequest) {
            // The sender has not raised its own term for the pre-vote, so this member does not
            // either.
            return true;
        }
        if (message instanceof Message.PreVoteResponse m && m.granted()) {
            return true; // The response has the term of this member's request.
        }
        raft.tracer().higherTermReceived(raft.term(), message);
        boolean leads = message instanceof Message.AppendRequest
                || message instanceof Message.Heartbeat
                || message instanceof Message.InstallSnapshot;
        raft.becomeFollower(message.term(), leads ? message.from() : 0);
        return true;
    }

    /**
     * Answers a message of a lower term. 1. A disconnected member has campaigned, and returns with
     * a higher term than the leader's. 2. With check-quorum or pre-vote, the others ignore its vote
     * requests, and it ignores the leader. 3. So it answers the leader's messages with its higher
     * term. The leader steps down, and an election brings all members to one term.
     */
    private void answerLowerTerm(Message message) {
        boolean leads = message instanceof Message.AppendRequest
                || message instanceof Message.Heartbeat;
        RaftConfig config = raft.config();
        if (leads && (config.checkQuorum() || config.preVote())) {
            raft.outbox().sendAfterAppend(
                    new Message.AppendResponse(raft.id(), message.from(), raft.term(), 0));
        } else if (message instanceof Message.PreVoteRequest request) {
            raft.election().refuse(VoteKind.PRE_VOTE, request.from(), request.last());
        } else {
            raft.tracer().lowerTermIgnored(raft.term(), message);
        }
    }
}
