// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.server.calls.internal.EndableCall;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.health.ReportService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stops a member from serving data that differs from the other members'. It refuses calls and ends open streams, except the services that
 * an operator needs. (etcd continues to serve reads there.) Thread-safe.
 */
public final class CorruptGuard implements ServerInterceptor {
    private static final Set<String> SERVED = Set.of(MaintenanceGrpc.SERVICE_NAME,
            ClusterGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME, ReportService.NAME);

    private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    /** Written by the apply loop, when alarms change; read by the Netty loops. */
    private volatile boolean isCorrupt;

    /** A guard that lets all calls pass. */
    public CorruptGuard() {}

    /** Sets whether a CORRUPT alarm is raised for this member. One caller at a time. */
    public void set(boolean corrupt) {
        isCorrupt = corrupt;
        if (corrupt) {
            List.copyOf(streams).forEach(stream -> stream.end(EtcdError.CORRUPT.status()));
        }
    }

    /** Whether a CORRUPT alarm is raised for this member. */
    public boolean isSet() {
        return isCorrupt;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (SERVED.contains(String.valueOf(call.getMethodDescriptor().getServiceName()))) {
            return next.startCall(call, headers);
        }
        if (isCorrupt) {
            call.close(EtcdError.CORRUPT.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        EndableCall<A, B> stream = new EndableCall<>(call, streams);
        ServerCall.Listener<A> listener = stream.listener(next.startCall(stream, headers));
        if (isCorrupt) {
            stream.end(EtcdError.CORRUPT.status()); // The alarm came while the stream began.
        }
        return listener;
    }
}
