// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.admission.internal.FrontDoor;
import io.jangada.server.admission.internal.MemberState;
import io.jangada.server.admission.internal.Restrictions;

/**
 * Stops a member from serving data that differs from the other members'. It refuses calls and ends open streams, except the services that
 * an operator needs. (etcd continues to serve reads there.) Thread-safe.
 *
 * @deprecated a member's front door does this; the class serves only programs that wire the services themselves
 */
@Deprecated
public final class CorruptGuard implements ServerInterceptor {
    private final FrontDoor door;
    private final Restrictions restrictions = new Restrictions();

    /** A guard that lets all calls pass. */
    public CorruptGuard() {
        door = new FrontDoor(new MemberState() {
            @Override
            public boolean isCorrupt() {
                return isSet();
            }
        }, restrictions.streams());
    }

    /** Sets whether a CORRUPT alarm is raised for this member. One caller at a time. */
    public void set(boolean corrupt) {
        restrictions.setCorrupt(corrupt);
    }

    /** Whether a CORRUPT alarm is raised for this member. */
    public boolean isSet() {
        return restrictions.isCorrupt();
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return door.intercept(call, headers, next);
    }
}
