// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * An error that a request causes, in the same way on every member. Has no stack trace.
 *
 * <p>If it occurs inside a transaction, roll the transaction back.
 */
public abstract sealed class MvccException extends RuntimeException
        permits CompactedException, FutureRevisionException, LeaseNotFoundException,
        LeaseExistsException {
    private static final long serialVersionUID = 1L;

    MvccException(String message) {
        super(message, null, false, false);
    }
}
