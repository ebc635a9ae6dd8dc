// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.quorum;

/** The answer of one voter. */
public enum Vote {
    /** No answer yet. */
    MISSING,
    /** The voter has refused. */
    REFUSED,
    /** The voter has agreed. */
    GRANTED
}
