// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import io.grpc.MethodDescriptor;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits the requests per second, for each client and for each method. A burst may use the allowance of one second at once. Lease renewals
 * and health checks always pass. Thread-safe: a lock is held for a moment.
 */
final class Rates {
    /** The number of clients with a count of their own. Beyond that, the client that was inactive for the longest time starts from zero. */
    static final int CLIENTS_MAX = 4_096;

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private final ClientLimits limits;
    private final LongSupplier nanos;
    /** For each client and method, the time until which the past requests use up its share; the least recently used first. */
    private final Map<Object, Long> usedUntilNanos = new LinkedHashMap<>(16, 0.75F, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, Long> eldest) {
            return size() > CLIENTS_MAX + limits.methodRequestsPerSecond().size();
        }
    };

    /** {@code nanos} is a clock that never goes back. */
    Rates(ClientLimits limits, LongSupplier nanos) {
        this.limits = limits;
        this.nanos = nanos;
    }

    /** Whether a limit may apply to {@code method}. */
    boolean limits(MethodDescriptor<?, ?> method) {
        return (limits.userRequestsPerSecond() > 0 || !limits.methodRequestsPerSecond().isEmpty())
                && !MethodTable.of(method).is(ApiMethod.Trait.UNLIMITED);
    }

    /** Counts a request and returns whether it may pass. A refused request does not count for the client or the method. */
    synchronized boolean passes(ClientName client, String method) {
        long now = nanos.getAsLong();
        int ofClient = limits.userRequestsPerSecond();
        int ofMethod = limits.methodRequestsPerSecond().getOrDefault(method, 0);
        if (!hasRoom(client, ofClient, now) || !hasRoom(method, ofMethod, now)) {
            return false;
        }
        use(client, ofClient, now);
        use(method, ofMethod, now);
        return true;
    }

    private boolean hasRoom(Object name, int perSecond, long now) {
        return perSecond == 0 || usedUntil(name, now) - now <= SECOND_NANOS
                - SECOND_NANOS / perSecond;
    }

    private void use(Object name, int perSecond, long now) {
        if (perSecond > 0) {
            usedUntilNanos.put(name, usedUntil(name, now) + SECOND_NANOS / perSecond);
        }
    }

    private long usedUntil(Object name, long now) {
        Long until = usedUntilNanos.get(name);
        return until == null || until - now < 0 ? now : until;
    }
}
