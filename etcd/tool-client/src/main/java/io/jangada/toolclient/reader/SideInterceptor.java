// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.server.internal.admission.Restrictions;
import io.jangada.server.internal.error.EtcdError;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Prepares each call to one side. A request has a time limit, a member without a leader ends the call, and an error names the side.
 *  Thread-safe.
 */
record SideInterceptor(String side, long timeoutMillis,
        OneConnection connection) implements ClientInterceptor {

    private static final Metadata.Key<String> NEEDS_LEADER = Metadata.Key.of("hasleader",
            Metadata.ASCII_STRING_MARSHALLER);
    /** The client adds this trailer itself. */
    static final Metadata.Key<String> SIDE = Metadata.Key.of("jangada-side",
            Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions asked,
            Channel next) {
        CallOptions options = asked.withCallCredentials(connection);
        boolean needsLimit = options.getDeadline() == null
                && method.getType() == MethodDescriptor.MethodType.UNARY;
        return new SimpleForwardingClientCall<>(
                next.newCall(method,
                        needsLimit
                                ? options.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
                                : options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.put(NEEDS_LEADER, "true");
                if (method.equals(KVGrpc.getRangeMethod())) {
                    headers.put(Restrictions.READS_UNFINISHED, "true");
                }
                super.start(new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        trailers.put(SIDE, side);
                        super.onClose(withOwnCode(status), trailers);
                    }
                }, headers);
            }
        };
    }

    /* etcd's grpc-proxy forwards an error's text, but not its code (etcd: rpctypes.EtcdError has no GRPCStatus). */
    private static Status withOwnCode(Status status) {
        return status.getCode() != Status.Code.UNKNOWN
                ? status
                : Stream.of(EtcdError.values()).map(EtcdError::status)
                        .filter(known -> Objects.equals(known.getDescription(),
                                status.getDescription()))
                        .findFirst().orElse(status);
    }
}
