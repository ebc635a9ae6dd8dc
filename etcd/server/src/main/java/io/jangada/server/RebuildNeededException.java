// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.server.apply.internal.UnknownVersionException;
import org.jspecify.annotations.Nullable;

/**
 * A member stopped because it cannot continue with its state. After a restart with the same configuration, it rebuilds the state from its
 * log or from the other members.
 */
public final class RebuildNeededException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final String OTHERS = ": start it again, and the other members rebuild it";

    private RebuildNeededException(long memberId, String what, @Nullable Throwable cause) {
        super("member " + Long.toHexString(memberId) + what, cause);
    }

    /** The hash of {@code memberId} differs from the other members', and the member is configured to be rebuilt. */
    static RebuildNeededException differs(long memberId) {
        return new RebuildNeededException(memberId,
                " has different data than the other members" + OTHERS,
                null);
    }

    /** {@code memberId} started alone with an empty or old directory, while the other members continued, as {@code found} reports. */
    static RebuildNeededException leftBehind(long memberId, LeftBehindException found) {
        return new RebuildNeededException(memberId,
                " was left behind by the other members, since its data"
                        + " directory was emptied, or is an older copy" + OTHERS,
                found);
    }

    /** {@code memberId} began with an empty state, and cannot apply its log as the others did, as {@code found} reports. */
    static RebuildNeededException needsSnapshot(long memberId, UnknownVersionException found) {
        return new RebuildNeededException(memberId,
                " needs a snapshot (" + found.getMessage() + ")" + OTHERS, found);
    }

    /** {@code memberId} cannot read its state, for the reason in {@code found}. */
    static RebuildNeededException unreadable(long memberId, CorruptBackendException found) {
        return new RebuildNeededException(memberId,
                " cannot read its state (" + found.getMessage() + ")" + OTHERS, found);
    }

    /** The disk of {@code memberId} was full. It has room again, but the database does not recover. */
    static RebuildNeededException stuck(long memberId) {
        return new RebuildNeededException(memberId, " has room on its disk again, but its database"
                + " does not recover: start it again, and it continues from its log", null);
    }
}
