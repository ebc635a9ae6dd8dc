// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.admission.internal.FrontDoor;
import io.jangada.server.admission.internal.MemberState;
import io.jangada.server.admission.internal.OpenStreams;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Handles the request metadata {@code hasleader}. A call with it is refused while there is no leader. A stream with it ends after three
 * election timeouts without a leader (etcd: monitorLeader). So the clients of a member that is cut off move to another one. Thread-safe.
 *
 * @deprecated a member's front door does this; the class serves only programs that wire the services themselves
 */
@Deprecated
public final class LeaderGuard implements ServerInterceptor {
    private final FrontDoor door;

    /** A guard that checks on {@code loop}, once in each election timeout, whether there is a leader. */
    public LeaderGuard(EventLoop loop, BooleanSupplier hasLeader, Duration electionTimeout) {
        door = new FrontDoor(new MemberState() {
            @Override
            public boolean hasLeader() {
                return hasLeader.getAsBoolean();
            }
        }, new OpenStreams());
        door.streams().monitorLeader(loop, hasLeader, electionTimeout);
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return door.intercept(call, headers, next);
    }
}
