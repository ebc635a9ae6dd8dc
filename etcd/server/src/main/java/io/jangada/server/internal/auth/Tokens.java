// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.jangada.server.internal.call.Caller;

/** The tokens that authenticate callers. Thread-safe. */
public sealed interface Tokens permits SimpleTokens, JwtTokens {

    /** The result of the look-up of a token. */
    sealed interface Named {}

    /** The token is valid and belongs to {@code caller}. */
    record Known(Caller caller) implements Named {}

    /** The token is invalid: invented, expired, or its session has ended. */
    record Unknown() implements Named {}

    /** The token may be valid, but this member has not yet applied the entry that created it, or that set its password. */
    record Later() implements Named {}

    /**
     * Looks up {@code token}.
     *
     * @param state the current users and roles
     */
    Named resolve(String token, AuthState state);
}
