// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

/**
 * One step of an election, as one member saw it. Immutable.
 *
 * @param peer the other member that the step concerns; 0 if there is none
 * @param term the term that the election is for: during a pre-vote, the next one
 * @param nanos when, by the host's clock
 */
public record ElectionStep(Kind kind, long peer, long term, long nanos) {

    /** What happened. */
    public enum Kind {
        /** The process of the peer, which led, has ended. This step has no term. */
        LEADER_GONE,
        /** The leader has told this member to campaign at once. */
        TIMEOUT_NOW,
        /** This member has begun a pre-vote. */
        PRE_CANDIDATE,
        /** This member has asked the peer for its pre-vote. */
        PRE_VOTE_ASKED,
        /** This member would vote for the peer. */
        PRE_VOTE_GRANTED,
        /** This member would not vote for the peer. */
        PRE_VOTE_REFUSED,
        /** The peer would vote for this member. */
        PRE_VOTE_RECEIVED,
        /** This member has raised its term, and voted for itself. */
        CANDIDATE,
        /** This member has asked the peer for its vote. */
        VOTE_ASKED,
        /** This member has voted for the peer. */
        VOTE_GRANTED,
        /** This member has refused the peer its vote. */
        VOTE_REFUSED,
        /** The peer has voted for this member. */
        VOTE_RECEIVED,
        /** This member has won. */
        LEADER,
        /** This member has learned that the peer leads. */
        FOLLOWS,
        /** This member has the first entry of its term on its disk. */
        FORCED,
        /** The peer has the first entry of this member's term on its disk. */
        ACKNOWLEDGED,
        /** This member has committed the first entry of its term. */
        FIRST_COMMIT
    }
}
