// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/** Starts the calls of one method. Unlike gRPC's own handlers, it gets the call's context as an argument. Thread-safe. */
public interface Handler<A, B> extends ServerCallHandler<A, B> {
    /** A service's method that takes one request. */
    @FunctionalInterface
    interface OneRequest<A, B> {
        void serve(RequestContext context, A request, ServerCallStreamObserver<B> out);
    }

    /** A service's method that takes a stream of requests, and returns their receiver. */
    @FunctionalInterface
    interface ManyRequests<A, B> {
        StreamObserver<A> serve(RequestContext context, ServerCallStreamObserver<B> out);
    }

    ServerCall.Listener<A> start(RequestContext context, ServerCall<A, B> call, Metadata headers);

    /** Always throws: without its context, a call would escape the scheduler and the later permission checks. */
    @Override
    default ServerCall.Listener<A> startCall(ServerCall<A, B> call, Metadata headers) {
        throw new IllegalStateException(
                "internal error: a call to " + call.getMethodDescriptor().getFullMethodName()
                        + " began without its context; please report this bug");
    }

    /**
     * {@code handler} itself, if it is one of ours. Any other starts with the call's lifetime as gRPC's current context, where the
     * reflection service looks for the list of services.
     */
    static <A, B> Handler<A, B> of(ServerCallHandler<A, B> handler) {
        if (handler instanceof Handler<A, B> own) {
            return own;
        }
        return (context, call, headers) -> {
            Context before = context.lifetime().attach();
            try {
                return handler.startCall(call, headers);
            } finally {
                context.lifetime().detach(before);
            }
        };
    }

    /** The handler of a method with one request and one response. */
    static <A, B> Handler<A, B> unary(OneRequest<A, B> method) {
        return (context, call, headers) -> ServerCalls
                .<A, B>asyncUnaryCall((request, out) -> method.serve(context, request,
                        (ServerCallStreamObserver<B>) out))
                .startCall(call, headers);
    }

    /** The handler of a method with one request and a stream of responses. */
    static <A, B> Handler<A, B> streaming(OneRequest<A, B> method) {
        return (context, call, headers) -> ServerCalls
                .<A, B>asyncServerStreamingCall((request, out) -> method.serve(context, request,
                        (ServerCallStreamObserver<B>) out))
                .startCall(call, headers);
    }

    /** The handler of a method with a stream in each direction. */
    static <A, B> Handler<A, B> bidirectional(ManyRequests<A, B> method) {
        return (context, call, headers) -> ServerCalls
                .<A, B>asyncBidiStreamingCall(
                        out -> method.serve(context, (ServerCallStreamObserver<B>) out))
                .startCall(call, headers);
    }
}
