// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.call.internal;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;

/** Starts the calls of one method. Unlike gRPC's own handlers, it gets the call's context as an argument. Thread-safe. */
public interface Handler<A, B> extends ServerCallHandler<A, B> {
    ServerCall.Listener<A> start(RequestContext context, ServerCall<A, B> call, Metadata headers);

    @Override
    default ServerCall.Listener<A> startCall(ServerCall<A, B> call, Metadata headers) {
        return start(RequestContext.ambient(), call, headers);
    }

    /** {@code handler} itself, if it is one of ours. Any other, such as gRPC's reflection service, runs with an ambient context. */
    static <A, B> Handler<A, B> of(ServerCallHandler<A, B> handler) {
        return handler instanceof Handler<A, B> own
                ? own
                : (context, call, headers) -> new AmbientListener<>(() -> context, handler, call,
                        headers);
    }

    /** The handler of a method with one request and one response. */
    static <A, B> Handler<A, B> unary(ServerCalls.UnaryMethod<A, B> method) {
        return (context, call, headers) -> ServerCalls
                .<A, B>asyncUnaryCall(
                        (request, out) -> method.invoke(request, new Responses<>(context, out)))
                .startCall(call, headers);
    }

    /** The handler of a method with one request and a stream of responses. */
    static <A, B> Handler<A, B> streaming(ServerCalls.ServerStreamingMethod<A, B> method) {
        return (context, call, headers) -> ServerCalls
                .<A, B>asyncServerStreamingCall(
                        (request, out) -> method.invoke(request, new Responses<>(context, out)))
                .startCall(call, headers);
    }

    /** The handler of a method with a stream in each direction. */
    static <A, B> Handler<A, B> bidirectional(ServerCalls.BidiStreamingMethod<A, B> method) {
        return (context, call, headers) -> ServerCalls
                .<A, B>asyncBidiStreamingCall(out -> method.invoke(new Responses<>(context, out)))
                .startCall(call, headers);
    }
}
