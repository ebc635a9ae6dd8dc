// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.auth.Caller;
import io.jangada.server.config.ClientLimits;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Rates;
import java.util.function.LongSupplier;

/**
 * Limits the requests per second, for each user and for each method. A burst may use the allowance of one second at once. A request is
 * counted at its first message, when its user is known. Renewals of leases, on which locks and elections depend, and health checks always
 * pass. Thread-safe: a lock is held for a moment.
 *
 * @deprecated a member's scheduler keeps these limits; this class serves only programs that wire the services themselves
 */
@Deprecated
public final class RateGuard implements ServerInterceptor {
    private final Rates rates;

    /**
     * A guard with {@code limits}.
     *
     * @param nanos a clock that never goes back
     */
    public RateGuard(ClientLimits limits, LongSupplier nanos) {
        this.rates = new Rates(limits, nanos);
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (!rates.limits(call.getMethodDescriptor())) {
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
                    refused = !rates.passes(
                            new ClientName(ClientName.Kind.USER, Caller.current().user()), method);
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
}
