// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.google.protobuf.MessageLite;
import io.jangada.server.internal.error.EtcdError;

/** The result of an entry that concerns users and roles, the same on every member. */
public sealed interface AuthOutcome {

    /**
     * The entry was applied.
     *
     * @param state after the entry
     * @param response the answer, without a header
     */
    record Done(AuthState state, MessageLite response) implements AuthOutcome {}

    /**
     * The entry was refused and changed nothing.
     *
     * @param error the reason
     */
    record Refused(EtcdError error) implements AuthOutcome {}
}
