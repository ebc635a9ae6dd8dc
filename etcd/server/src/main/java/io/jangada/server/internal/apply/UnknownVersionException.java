// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.raft.model.EntryId;

/**
 * Thrown if versions 1 and 2 apply an entry differently, and the log has not said which of them the
 * cluster used. The entry is not applied.
 */
public final class UnknownVersionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The exception for {@code entry}. */
    public UnknownVersionException(EntryId entry) {
        super("cannot replay log entry " + entry
                + ", because an older release wrote it without recording the cluster's data format version. Format"
                + " versions 1 and 2 give different results for this entry");
    }
}
