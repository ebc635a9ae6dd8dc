// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/** The round of an election. */
public enum VoteKind {
    /** The candidate asks for votes (Raft thesis 3.4). */
    VOTE,
    /** The candidate asks whether it would get votes (Raft thesis 9.6). */
    PRE_VOTE
}
