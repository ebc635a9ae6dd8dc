// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.raftnode.EventLoop;
import io.jangada.server.calls.internal.EndableCall;
import io.jangada.server.error.EtcdError;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Handles the request metadata {@code hasleader}. A call with it is refused while there is no leader. A stream with it ends after three
 * election timeouts without a leader (etcd: monitorLeader). So the clients of a member that is cut off move to another one. Thread-safe.
 */
public final class LeaderGuard implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final int TIMEOUTS_WITHOUT_LEADER_MAX = 3;

    private final EventLoop loop;
    private final BooleanSupplier hasLeader;
    private final long electionTimeoutNanos;
    private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
    /** The number of election timeouts in a row without a leader. Only the loop uses it. */
    private int withoutLeader;

    /** A guard that checks on {@code loop}, once in each election timeout, whether there is a leader. */
    public LeaderGuard(EventLoop loop, BooleanSupplier hasLeader, Duration electionTimeout) {
        this.loop = loop;
        this.hasLeader = hasLeader;
        this.electionTimeoutNanos = electionTimeout.toNanos();
        loop.schedule(this::checkLeader, electionTimeoutNanos);
    }

    private void checkLeader() {
        withoutLeader = hasLeader.getAsBoolean() ? 0 : withoutLeader + 1;
        if (withoutLeader >= TIMEOUTS_WITHOUT_LEADER_MAX) {
            List.copyOf(streams)
                    .forEach(stream -> stream.end(EtcdError.NO_LEADER.status()));
        }
        loop.schedule(this::checkLeader, electionTimeoutNanos);
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (!"true".equals(headers.get(HAS_LEADER))) {
            return next.startCall(call, headers);
        }
        if (!hasLeader.getAsBoolean()) {
            call.close(EtcdError.NO_LEADER.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        EndableCall<A, B> guarded = new EndableCall<>(call, streams);
        return guarded.listener(next.startCall(guarded, headers));
    }
}
