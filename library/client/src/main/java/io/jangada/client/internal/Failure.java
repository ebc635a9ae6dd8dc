// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raftnode.wire.internal.MalformedFieldException;
import java.util.Arrays;

/** The reason why an attempt has no result. */
public enum Failure {
    /** The host does not serve the group. */
    NOT_HERE(1),
    /** The host has not accepted the request; a later attempt may succeed. */
    REFUSED(2),
    /** The command may be in the log; a later attempt may tell its result. */
    UNKNOWN(3),
    /** The group does not have the session. */
    EXPIRED(4),
    /** The request is too long, or its query has failed. */
    INVALID(5),
    /** The command may have been applied, but no attempt can deliver its result. */
    RESULT_LOST(6),
    /** The client has not sent the request, because it has no connection. */
    UNREACHABLE(7),
    /** The client has not sent the request, because one end has rejected the other in the handshake, or the host is too old for it. */
    REJECTED(8),
    /** A failure has stopped the group on the host. */
    GROUP_FAILED(9),
    /** The caller may not administer the host. */
    DENIED(10);

    private final int code;

    Failure(int code) {
        this.code = code;
    }

    /** Whether the attempt may have changed the group's state, or may do so later. */
    public boolean leavesDoubt() {
        return this == UNKNOWN || this == RESULT_LOST;
    }

    int code() {
        return code;
    }

    static Failure of(int code) {
        return Arrays.stream(values()).filter(one -> one.code == code).findFirst()
                .orElseThrow(() -> new MalformedFieldException(
                        "malformed response, or one from a newer host: unknown failure code "
                                + code));
    }
}
