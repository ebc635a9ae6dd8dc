// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.calls.internal;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcd.WatchGrpc;

/**
 * Recognizes clients that resume a broken watch after the revision in the last header, not after their last event. etcd3 for Node.js does
 * (Watcher.updateRevision), so a header must not be ahead of its events. It sends only the name of its gRPC library. Stateless.
 */
public final class ResumingClients implements ServerInterceptor {
    private static final Metadata.Key<String> USER_AGENT = Metadata.Key.of("user-agent",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Boolean> FROM_HEADER = Context
            .keyWithDefault("resumes from header", false);

    /** Creates the interceptor. */
    public ResumingClients() {}

    /** Whether the watch stream that this thread opens belongs to such a client. */
    public static boolean resumesFromHeader() {
        return FROM_HEADER.get();
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        boolean isWatch = WatchGrpc.SERVICE_NAME
                .equals(call.getMethodDescriptor().getServiceName());
        String agent = isWatch ? headers.get(USER_AGENT) : null;
        return agent != null && agent.contains("grpc-node")
                ? Contexts.interceptCall(Context.current().withValue(FROM_HEADER, true), call,
                        headers, next)
                : next.startCall(call, headers);
    }
}
