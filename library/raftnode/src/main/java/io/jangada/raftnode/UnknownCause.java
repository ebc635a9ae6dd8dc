// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

/** The reason why this member does not know the result of a proposal. */
public enum UnknownCause {
    /** The time for an answer is over. It ends early if another leader has taken over. */
    TIMED_OUT,
    /** This member has stopped. */
    STOPPED,
    /** The caller has abandoned the call. */
    ABANDONED
}
