// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;

/**
 * The election rules of a member: its election timer, its campaigns, and its answers to candidates
 * (Raft thesis 3.4, 3.6.1, 4.2.3, 9.6). Belongs to the core's thread.
 */
final class Election {
    /** The reason for a campaign. */
    enum Cause {
        /**
         * The member has not heard from a leader for an election timeout, its leader is gone, or
         * the application asks for a campaign.
         */
        TIMEOUT,
        /**
         * The leader transfers its leadership. The member skips the pre-vote, and the other members
         * ignore their leases (Raft thesis 3.10, 4.2.3).
         */
        TRANSFER
    }

    private final Raft raft;
    private int elapsedTicks;
    private int randomizedTimeoutTicks;

    Election(Raft raft) {
        this.raft = raft;
    }

    /**
     * Restarts the election timer, after a message from the leader, a granted vote, or the start of
     * a campaign.
     */
    void restartTimer() {
        elapsedTicks = 0;
    }

    /** Restarts the timer with a new random timeout (Raft thesis 3.4). */
    void drawTimeout() {
        elapsedTicks = 0;
        int base = raft.config().electionTimeoutTicks();
        randomizedTimeoutTicks = base + raft.config().random().nextInt(base)
                + raft.config().campaignDelayTicks();
    }

    int elapsedTicks() {
        return elapsedTicks;
    }

    void elapse() {
        elapsedTicks++;
    }

    int randomizedTimeoutTicks() {
        return randomizedTimeoutTicks;
    }

    void setRandomizedTimeoutTicks(int ticks) {
        randomizedTimeoutTicks = ticks;
    }

    /** Advances the timer of a follower or candidate by one tick. */
    void tick() {
        elapsedTicks++;
        if (elapsedTicks >= randomizedTimeoutTicks && raft.isPromotable()
                && !raft.lease().isPromised()) {
            elapsedTicks = 0;
            start(Cause.TIMEOUT);
        }
    }

    /** Starts a campaign, if this member may campaign. */
    void start(Cause cause) {
        RaftTracer tracer = raft.tracer();
        if (raft.roleName() == RoleName.LEADER) {
            tracer.campaignIgnoredAsLeader();
        } else if (!raft.isPromotable()) {
            tracer.campaignIgnoredAsUnpromotable();
        } else if (cause == Cause.TIMEOUT && raft.lease().isPromised()) {
            tracer.campaignIgnoredInPromise(raft.term());
        } else if (raft.log().hasUnappliedConfChange()) {
            /*
             * A committed change that this member has not applied may have removed its vote, or
             * added voters that it would have to ask.
             */
            tracer.campaignIgnoredForPendingConfChange(raft.term());
        } else {
            tracer.electionStarted(raft.term());
            boolean asksFirst = raft.config().preVote() && cause == Cause.TIMEOUT;
            campaign(asksFirst ? VoteKind.PRE_VOTE : VoteKind.VOTE, cause);
        }
    }

    /** Starts the real election, after a majority of pre-votes. */
    void continueAfterPreVote() {
        campaign(VoteKind.VOTE, Cause.TIMEOUT);
    }

    private void campaign(VoteKind kind, Cause cause) {
        switch (kind) {
            case PRE_VOTE -> raft.becomePreCandidate();
            case VOTE -> raft.becomeCandidate();
        }
        long term = kind == VoteKind.PRE_VOTE ? raft.term() + 1 : raft.term();
        for (long voter : raft.tracker().voterIds()) {
            if (voter == raft.id()) {
                // The member's own vote counts once it is durable, like every other vote.
                raft.outbox().sendAfterAppend(
                        response(kind, voter, term, true, EntryId.ZERO));
            } else {
                raft.tracer().voteRequested(kind, raft.log().last(), voter, raft.term());
                raft.outbox().send(request(kind, voter, term, cause));
            }
        }
    }

    private Message request(VoteKind kind, long to, long term, Cause cause) {
        EntryId last = raft.log().last();
        EntryId committed = committed(last.index());
        return switch (kind) {
            case PRE_VOTE -> new Message.PreVoteRequest(raft.id(), to, term, last, committed);
            case VOTE -> new Message.VoteRequest(raft.id(), to, term, last,
                    cause == Cause.TRANSFER, committed);
        };
    }

    /** Creates the response to a candidate whose log ends with {@code candidate}. */
    private Message response(VoteKind kind, long to, long term, boolean granted,
            EntryId candidate) {
        EntryId committed = committed(candidate.index());
        return switch (kind) {
            case PRE_VOTE -> new Message.PreVoteResponse(raft.id(), to, term, granted, committed);
            case VOTE -> new Message.VoteResponse(raft.id(), to, term, granted, committed);
        };
    }

    /**
     * The last committed entry at or before {@code lastIndex}; zero if the log has compacted it.
     */
    private EntryId committed(long lastIndex) {
        long index = Math.min(raft.log().committed(), lastIndex);
        long term = raft.log().termOrZero(index);
        return term == 0 ? EntryId.ZERO : new EntryId(term, index);
    }

    /**
     * Learns from another member that {@code id} is committed. If this log has the same entry, all
     * entries up to it are committed here too.
     *
     * <p>Without this, an election could become impossible: 1. A leader commits a change of
     * membership, and fails before all members know this. 2. Members that do not know it ask the
     * old voters, or do not campaign because they were learners. 3. Members that know it may have
     * lost their vote, or have logs that are too short to win. 4. So each message of an election
     * names a committed entry. A candidate that learns of a change in this way has asked the wrong
     * voters: it becomes a follower, and campaigns again later.
     */
    void learnCommitted(EntryId id) {
        if (raft.roleName() == RoleName.LEADER || !raft.log().maybeCommit(id)) {
            return;
        }
        if (raft.roleName() != RoleName.FOLLOWER && raft.log().hasUnappliedConfChange()) {
            raft.becomeFollower(raft.term(), 0);
        }
    }

    /**
     * Whether this member ignores vote requests of a higher term, because it has heard from a
     * leader within the last election timeout. So a removed or disconnected member cannot disturb
     * the group (Raft thesis 4.2.3).
     */
    boolean isInLease() {
        return raft.config().checkQuorum() && raft.leader() != 0
                && elapsedTicks < raft.config().electionTimeoutTicks();
    }

    void traceInLease(VoteKind kind, long from, EntryId candidate) {
        raft.tracer().voteIgnoredInLease(kind, raft.log().last(), raft.vote(), from, candidate,
                raft.term(), raft.config().electionTimeoutTicks() - elapsedTicks);
    }

    /** Repeats this member's request for a pre-vote. */
    void askAgain(long voter) {
        raft.outbox().send(request(VoteKind.PRE_VOTE, voter, raft.term() + 1, Cause.TIMEOUT));
    }

    /**
     * Answers a vote request whose term is at least this member's. Learners answer too, because
     * they may have become voters without knowing it.
     */
    void handleRequest(VoteKind kind, long from, long term, EntryId candidate) {
        boolean free = raft.vote() == from
                || (raft.vote() == 0 && raft.leader() == 0)
                || (kind == VoteKind.PRE_VOTE && term > raft.term());
        if (!free || raft.abstains() || !raft.log().isUpToDate(candidate)) {
            refuse(kind, from, candidate);
            return;
        }
        raft.tracer().voteGranted(kind, raft.log().last(), raft.vote(), from, candidate,
                raft.term());
        raft.outbox().sendAfterAppend(response(kind, from, term, true, candidate));
        if (kind == VoteKind.VOTE) {
            restartTimer();
            raft.voteFor(from);
        }
    }

    /**
     * Refuses a vote with this member's own term. The candidate learns from it if its term is too
     * low.
     */
    void refuse(VoteKind kind, long from, EntryId candidate) {
        raft.tracer().voteRefused(kind, raft.log().last(), raft.vote(), from, candidate,
                raft.term());
        raft.outbox().sendAfterAppend(response(kind, from, raft.term(), false, candidate));
    }
}
