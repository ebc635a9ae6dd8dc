// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.admission.internal.FrontDoor;
import io.jangada.server.admission.internal.MemberState;
import io.jangada.server.admission.internal.OpenStreams;
import java.util.function.BooleanSupplier;

/**
 * Refuses calls on a learner, as etcd does, so that clients take another member. Only the status, its findings, snapshots and serializable ranges are
 * served; gRPC's health check is refused, too. Thread-safe.
 *
 * @deprecated a member's front door does this; the class serves only programs that wire the services themselves
 */
@Deprecated
public final class LearnerGuard implements ServerInterceptor {
    private final FrontDoor door;

    /** A guard that evaluates {@code isLearner} for each call. */
    public LearnerGuard(BooleanSupplier isLearner) {
        door = new FrontDoor(new MemberState() {
            @Override
            public boolean isLearner() {
                return isLearner.getAsBoolean();
            }
        }, new OpenStreams());
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return door.intercept(call, headers, next);
    }
}
