// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.quorum;

/** The state of an election (etcd raft: VoteResult). */
public enum VoteResult {
    /** The missing answers will decide. */
    PENDING,
    /** A quorum is no longer possible. */
    LOST,
    /** A quorum has agreed. */
    WON
}
