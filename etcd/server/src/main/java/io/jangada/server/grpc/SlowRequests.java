// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.admission.internal.FrontDoor;
import io.jangada.server.admission.internal.MemberState;
import io.jangada.server.admission.internal.OpenStreams;
import io.jangada.server.admission.internal.RequestTimer;
import io.jangada.server.call.internal.Permit;
import io.jangada.server.trace.Sampler;
import io.jangada.server.trace.Timelines;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Logs unary calls that took too long, with the same fields as etcd (etcd: logUnaryRequestStats), and has their timelines made. With
 * {@code --log-level=debug} it logs all calls. Thread-safe: each call has its own state.
 *
 * @deprecated a member's front door does this; the class serves only programs that wire the services themselves
 */
@Deprecated
public final class SlowRequests implements ServerInterceptor {
    private final FrontDoor door;

    /**
     * Logs calls that take longer than {@code slow}.
     *
     * @param nanos a clock that never goes back
     */
    public SlowRequests(Duration slow, LongSupplier nanos) {
        this(new RequestTimer(slow, nanos, null, Sampler.NONE));
    }

    /** Logs slow calls. {@code timelines} makes the timelines of slow calls, and of those whose clients want one. */
    public SlowRequests(Duration slow, LongSupplier nanos, Timelines timelines) {
        this(slow, nanos, timelines, Sampler.NONE);
    }

    /** Logs slow calls and makes timelines. {@code sampler} gets the timelines of the calls that it chooses. */
    public SlowRequests(Duration slow, LongSupplier nanos, Timelines timelines, Sampler sampler) {
        this(new RequestTimer(slow, nanos, timelines, sampler));
    }

    private SlowRequests(RequestTimer timer) {
        door = new FrontDoor(MemberState.SERVING, Permit.Source.NONE, timer, new OpenStreams());
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return door.intercept(call, headers, next);
    }
}
