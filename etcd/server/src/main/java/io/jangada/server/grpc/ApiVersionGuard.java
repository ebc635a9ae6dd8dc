// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.error.EtcdError;

/**
 * Refuses calls whose metadata {@code client-api-version} is not ASCII. etcd accepts any valid UTF-8, but gRPC for Java replaces each byte
 * that is not ASCII, so this guard cannot tell valid text from invalid. Stateless.
 */
public final class ApiVersionGuard implements ServerInterceptor {
    private static final Metadata.Key<String> VERSION = Metadata.Key.of("client-api-version",
            Metadata.ASCII_STRING_MARSHALLER);
    /** gRPC for Java replaces each byte that is not ASCII by this character. */
    private static final char NOT_ASCII = '\uFFFD';

    /** Creates a guard. */
    public ApiVersionGuard() {}

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        String version = headers.get(VERSION);
        if (version != null && version.indexOf(NOT_ASCII) >= 0) {
            call.close(EtcdError.INVALID_CLIENT_API_VERSION.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
