// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.health.ReportService;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Refuses calls on a learner, as etcd does, so that clients take another member. Only the status, its findings, snapshots and serializable ranges are
 * served; gRPC's health check is refused, too. Thread-safe.
 */
public final class LearnerGuard implements ServerInterceptor {
    private static final Set<String> SERVED = Set.of(
            MaintenanceGrpc.getStatusMethod().getFullMethodName(),
            MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
            ReportService.CLIENTS.getFullMethodName(), ReportService.SPACE.getFullMethodName(),
            ReportService.FINDINGS.getFullMethodName(), ReportService.LEVELS.getFullMethodName());
    private static final String RANGE = KVGrpc.getRangeMethod().getFullMethodName();

    private final BooleanSupplier isLearner;

    /** A guard that evaluates {@code isLearner} for each call. */
    public LearnerGuard(BooleanSupplier isLearner) {
        this.isLearner = isLearner;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (!isLearner.getAsBoolean() || SERVED.contains(method)) {
            return next.startCall(call, headers);
        }
        if (method.equals(RANGE)) {
            return new SerializableOnly<>(call, next.startCall(call, headers));
        }
        call.close(EtcdError.NOT_SUPPORTED_FOR_LEARNER.status(), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** Lets a range pass if its message asks for a serializable read. */
    private static final class SerializableOnly<A, B>
            extends
                SimpleForwardingServerCallListener<A> {
        private final ServerCall<A, B> call;
        private boolean refused;

        SerializableOnly(ServerCall<A, B> call, ServerCall.Listener<A> next) {
            super(next);
            this.call = call;
        }

        @Override
        public void onMessage(A message) {
            if (message instanceof RangeRequest range && range.getSerializable()) {
                super.onMessage(message);
            } else {
                refused = true;
                call.close(EtcdError.NOT_SUPPORTED_FOR_LEARNER.status(), new Metadata());
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }
    }
}
