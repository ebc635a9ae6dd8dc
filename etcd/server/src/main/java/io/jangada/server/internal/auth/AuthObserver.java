// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

/** Learns of applied log-ins and of ended sessions, after they became visible. The apply loop calls it; its methods must not block. */
public interface AuthObserver {
    /**
     * A client has logged in as {@code user}.
     *
     * @param tokenDigest digest of the first part of the client's token
     * @param index of the entry for this log-in; the second part of the token
     */
    void authenticated(String user, String tokenDigest, long index);

    /** All tokens of {@code user} have become invalid. Also called before the change becomes visible. */
    void sessionsEnded(String user);

    /** All tokens have become invalid. */
    void allSessionsEnded();
}
