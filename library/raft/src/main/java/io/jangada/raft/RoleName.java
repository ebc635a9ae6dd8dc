// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/** The role of a member (etcd raft: StateType). */
public enum RoleName {
    /** It follows a leader, or waits for one. */
    FOLLOWER,
    /** It asks for votes. */
    CANDIDATE,
    /** It leads the current term. */
    LEADER,
    /** It asks whether it would get votes (Raft thesis 9.6). */
    PRE_CANDIDATE
}
