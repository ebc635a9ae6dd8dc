// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import io.jangada.api.etcd.RequestHeader;

/**
 * The user for whom a request is carried out. It travels in the request's context, and in the header of its log entry. Immutable.
 *
 * @param user the name in the token or the certificate; such a user need not exist
 * @param authRevision the revision of {@code AuthState} at which the name was checked; 0 without a token or certificate
 */
public record Caller(String user, long authRevision) {
    /** A caller without a token or certificate. */
    public static final Caller ANONYMOUS = new Caller("", 0);

    /** The member itself, with all permissions. No client can pretend to be it, since members write the headers. */
    public static final Caller MEMBER = new Caller("", -1);

    /** The caller in the header of a log entry. */
    public static Caller of(RequestHeader header) {
        return new Caller(header.getUsername(), header.getAuthRevision());
    }

    /** The header for a log entry. */
    public RequestHeader header() {
        return RequestHeader.newBuilder().setUsername(user).setAuthRevision(authRevision).build();
    }

    /** The same user at another revision of users and roles. {@link #ANONYMOUS} and {@link #MEMBER} stay as they are. */
    public Caller at(long revision) {
        return authRevision <= 0 ? this : new Caller(user, revision);
    }
}
