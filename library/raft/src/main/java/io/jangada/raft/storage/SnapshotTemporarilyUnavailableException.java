// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

/**
 * Thrown while the snapshot is being made. Ask again later (etcd raft:
 * ErrSnapshotTemporarilyUnavailable).
 */
public final class SnapshotTemporarilyUnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, with the same message as in etcd's core. */
    public SnapshotTemporarilyUnavailableException() {
        super("snapshot is temporarily unavailable");
    }
}
