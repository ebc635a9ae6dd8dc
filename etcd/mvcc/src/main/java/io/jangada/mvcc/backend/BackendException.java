// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

/**
 * Thrown if the storage below the store has failed. The store does not retry: the owner stops the
 * member, and the data stays intact.
 */
public class BackendException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** An exception for the failed {@code action}. */
    public BackendException(String action, Throwable cause) {
        super(action + ": " + cause.getMessage(), cause);
    }
}
