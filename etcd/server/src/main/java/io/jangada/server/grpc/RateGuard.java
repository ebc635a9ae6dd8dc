// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.server.auth.Caller;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.error.EtcdError;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits the requests per second, for each user and for each method. A burst may use the allowance of one second at once. A request is
 * counted at its first message, when its user is known. Renewals of leases, on which locks and elections depend, and health checks always
 * pass. Thread-safe: a lock is held for a moment.
 */
public final class RateGuard implements ServerInterceptor {
    /** The number of users with a count of their own. Beyond that, the user who was inactive for the longest time starts from zero. */
    static final int USERS_MAX = 4_096;

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Set<String> ALWAYS = Set.of(
            LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(),
            MaintenanceGrpc.getStatusMethod().getFullMethodName(),
            HealthGrpc.getCheckMethod().getFullMethodName(),
            HealthGrpc.getListMethod().getFullMethodName(),
            HealthGrpc.getWatchMethod().getFullMethodName());

    private final ClientLimits limits;
    private final LongSupplier nanos;
    /** For each user and method, the time until which the past requests use up its share; the least recently used first. */
    private final Map<String, Long> usedUntilNanos = new LinkedHashMap<>(16, 0.75F, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > USERS_MAX + limits.methodRequestsPerSecond().size();
        }
    };

    /**
     * A guard with {@code limits}.
     *
     * @param nanos a clock that never goes back
     */
    public RateGuard(ClientLimits limits, LongSupplier nanos) {
        this.limits = limits;
        this.nanos = nanos;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        boolean isOff = limits.userRequestsPerSecond() == 0
                && limits.methodRequestsPerSecond().isEmpty();
        if (isOff || ALWAYS.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean begun;
            private boolean refused;

            @Override
            public void onMessage(A message) {
                if (!begun) {
                    begun = true;
                    refused = !passes(Caller.current().user(), method);
                    if (refused) {
                        call.close(EtcdError.TOO_MANY_REQUESTS.status(), new Metadata());
                    }
                }
                if (!refused) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Counts a request and returns whether it may pass. A refused request does not count for the user or the method. */
    synchronized boolean passes(String user, String method) {
        long now = nanos.getAsLong();
        int ofUser = limits.userRequestsPerSecond();
        int ofMethod = limits.methodRequestsPerSecond().getOrDefault(method, 0);
        // The slash tells methods from users. Calls without a user share the empty name.
        String methodName = "/" + method;
        if (!hasRoom(user, ofUser, now) || !hasRoom(methodName, ofMethod, now)) {
            return false;
        }
        use(user, ofUser, now);
        use(methodName, ofMethod, now);
        return true;
    }

    private boolean hasRoom(String name, int perSecond, long now) {
        return perSecond == 0 || usedUntil(name, now) - now <= SECOND_NANOS
                - SECOND_NANOS / perSecond;
    }

    private void use(String name, int perSecond, long now) {
        if (perSecond > 0) {
            usedUntilNanos.put(name, usedUntil(name, now) + SECOND_NANOS / perSecond);
        }
    }

    private long usedUntil(String name, long now) {
        Long until = usedUntilNanos.get(name);
        return until == null || until - now < 0 ? now : until;
    }
}
