// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.admission.internal.FrontDoor;
import io.jangada.server.admission.internal.MemberState;
import io.jangada.server.admission.internal.OpenStreams;

/**
 * Refuses calls whose metadata {@code client-api-version} is not ASCII. etcd accepts any valid UTF-8, but gRPC for Java replaces each byte
 * that is not ASCII, so this guard cannot tell valid text from invalid. Thread-safe.
 *
 * @deprecated a member's front door does this; the class serves only programs that wire the services themselves
 */
@Deprecated
public final class ApiVersionGuard implements ServerInterceptor {
    private final FrontDoor door;

    /** Creates a guard. */
    public ApiVersionGuard() {
        door = new FrontDoor(new MemberState() {
            @Override
            public boolean checksApiVersion() {
                return true;
            }
        }, new OpenStreams());
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return door.intercept(call, headers, next);
    }
}
