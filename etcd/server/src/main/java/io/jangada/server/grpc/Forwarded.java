// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.auth.Credential;

/**
 * Marks the calls that a {@link LeaderLink} has sent. A link does not send them on: the URL that a leader advertises may lead each member
 * to itself. Thread-safe.
 *
 * @deprecated members ask each other at their peer ports: use {@link io.jangada.server.leader.LeaderCalls}
 */
@Deprecated
final class Forwarded implements ServerInterceptor {
    private static final Context.Key<Boolean> MARK = Context.keyWithDefault("forwarded", false);

    /** Whether a link has sent the call that this thread handles. */
    static boolean isCurrentCall() {
        return MARK.get();
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        return headers.containsKey(Credential.Headers.FORWARDED)
                ? Contexts.interceptCall(Context.current().withValue(MARK, true), call, headers,
                        next)
                : next.startCall(call, headers);
    }
}
