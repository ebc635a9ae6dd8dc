// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.trace.RequestTrace;

/** Measures one call, for the log of slow requests and for its timeline. The threads that serve the call use it one after the other. */
public interface Timing {
    /** Measures nothing. */
    Timing NONE = () -> RequestTrace.NONE;

    /** Begins the measurements. */
    interface Source {
        Timing of(ApiMethod method, ServerCall<?, ?> call, Metadata headers);
    }

    /** The call's trace; {@link RequestTrace#NONE} unless somebody wants its timeline, or it has become slow. */
    RequestTrace trace();

    /** Keeps the trace of a call that began without one. */
    default void becameSlow(RequestTrace late) {}

    default void received(Object request) {}

    default void sent(Object response) {}

    /** Closes {@code call}. If the client wants the timeline, the trailers wait for it. */
    default void close(ServerCall<?, ?> call, Status status, Metadata trailers) {
        call.close(status, trailers);
    }
}
