// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.raftnode.LeftBehindException;
import org.jspecify.annotations.Nullable;

/**
 * Why a member cannot continue with its state. Immutable.
 *
 * @param what continues a sentence that begins with the member's ID
 */
public record RebuildReason(long memberId, String what, @Nullable Throwable cause) {

    private static final String OTHERS = ": when this member restarts, its data is rebuilt from the other members";

    /** The line for the operator. */
    public String message() {
        return "member " + Long.toHexString(memberId) + what;
    }

    /** The hash of {@code memberId} differs from the other members', and the member is configured to be rebuilt. */
    static RebuildReason differs(long memberId) {
        return new RebuildReason(memberId,
                " has different data than the other members" + OTHERS,
                null);
    }

    /** {@code memberId} started alone with an empty or old directory, while the other members continued, as {@code found} reports. */
    static RebuildReason leftBehind(long memberId, LeftBehindException found) {
        return new RebuildReason(memberId,
                " was started with an empty or outdated data directory, and the cluster has continued without it"
                        + OTHERS,
                found);
    }

    /** {@code memberId} began with an empty state, and cannot apply its log as the others did, as {@code found} reports. */
    static RebuildReason needsSnapshot(long memberId, Throwable found) {
        return new RebuildReason(memberId,
                " needs a snapshot (" + found.getMessage() + ")" + OTHERS, found);
    }

    /** {@code memberId} cannot read its state, for the reason in {@code found}. */
    static RebuildReason unreadable(long memberId, CorruptBackendException found) {
        return new RebuildReason(memberId,
                " cannot read its database (" + found.getMessage() + ")" + OTHERS, found);
    }

    /** The disk of {@code memberId} was full. It has room again, but the database does not recover. */
    static RebuildReason stuck(long memberId) {
        return new RebuildReason(memberId,
                " has free disk space again, but its database still refuses writes. The member recovers from its"
                        + " log when it restarts",
                null);
    }
}
