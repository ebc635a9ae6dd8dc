// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import io.jangada.server.internal.error.EtcdError;

/** What a line says about the outcome of its call (law 11). */
enum Result {
    /** The call has succeeded, or its write was applied. */
    OK,
    /** The caller lacks a permission or a valid credential. */
    DENIED,
    /** The call has failed for another reason, and has certainly changed nothing. */
    REFUSED,
    /** A lock or a campaign has created its key, and has ended before its turn. */
    ABANDONED,
    /** The call may have taken effect, or may do so later. */
    UNKNOWN;

    /** The result of a call that has ended with {@code error}, before it had any effect. */
    static Result of(EtcdError error) {
        return switch (error) {
            case PERMISSION_DENIED, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION, AUTH_FAILED,
                    NO_PASSWORD_USER, USER_EMPTY, USER_NOT_FOUND ->
                DENIED;
            // Only the client cannot tell this error from its own deadline.
            case NEVER_PROPOSED -> REFUSED;
            default -> error.isRefusal() ? REFUSED : UNKNOWN;
        };
    }

    /** Whether the member has turned the call down. */
    boolean isRejection() {
        return this == DENIED || this == REFUSED;
    }
}
