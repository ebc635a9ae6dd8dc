// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

/** Thrown if the log does not have the requested entries yet (etcd raft: ErrUnavailable). */
public final class UnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, with the same message as in etcd's core. */
    public UnavailableException() {
        super("requested entry at index is unavailable");
    }
}
