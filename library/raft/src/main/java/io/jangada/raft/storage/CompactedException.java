// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

/** Thrown if the log has already compacted the requested entries (etcd raft: ErrCompacted). */
public final class CompactedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, with the same message as in etcd's core. */
    public CompactedException() {
        super("requested index is unavailable due to compaction");
    }
}
