// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.apply.internal;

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
                + ": its result differs between versions 1 and 2 of the"
                + " replicated data format. An older release wrote the entry without recording which version the cluster used");
    }
}
