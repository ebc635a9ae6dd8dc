// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

/** Thrown if there already is a newer snapshot (etcd raft: ErrSnapOutOfDate). */
public final class SnapshotOutOfDateException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, with the same message as in etcd's core. */
    public SnapshotOutOfDateException() {
        super("requested index is older than the existing snapshot");
    }
}
