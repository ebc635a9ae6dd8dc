// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.status.internal;

import java.time.Duration;

/**
 * Something that the library has found out about a member, and that an operator may need to know. Besides its {@link MemberProblem}s, a
 * member has figures and passing states. The library sets no limits for those, and leaves their judgement to the program. Immutable.
 */
public sealed interface MemberFact permits MemberProblem, MemberFact.NoVote, MemberFact.RivalHeard,
        MemberFact.Unapplied, MemberFact.FollowerLags, MemberFact.ReadFailed {
    /** The member does not vote, and no problem says why. A voter waits for its peers to confirm that it has lost no data. */
    record NoVote(boolean isVoter) implements MemberFact {}

    /** The member is the only voter, and has heard the leader of a second group. It refuses that leader, so silence proves no end. */
    record RivalHeard() implements MemberFact {}

    /** Committed entries wait for the state machine. */
    record Unapplied(long entries) implements MemberFact {}

    /** The member leads, and a connected follower lacks committed entries. */
    record FollowerLags(long follower, long entries) implements MemberFact {}

    /** The member has failed to read old entries, most recently so long {@code ago}. */
    record ReadFailed(Duration ago) implements MemberFact {}
}
