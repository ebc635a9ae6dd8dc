// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/**
 * Thrown if an invariant is broken, by a bug or by the disk. The member must stop, and its data
 * stays.
 */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. {@code message} names the broken rule and its numbers. */
    public InvariantViolation(String message) {
        super("invariant violated: " + message
                + "; the cause is a bug or corrupt storage, so keep the data and"
                + " report this error");
    }
}
