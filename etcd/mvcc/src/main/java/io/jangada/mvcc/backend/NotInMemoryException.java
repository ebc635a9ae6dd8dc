// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

/**
 * Thrown if a row is on the disk and not in memory. Read it on a thread that may wait. Has no stack
 * trace, because this is not a failure.
 */
public final class NotInMemoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public NotInMemoryException() {
        super("the data is not in memory, and must be read from the disk", null, false, false);
    }
}
