// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.calls.internal;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the {@link LazyMember} of each call that may see its state, and holds the call back until the member has caught up. Thread-safe.
 */
public final class ReaderGuard implements ServerInterceptor {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReaderGuard.class);
    /** The log or the leader answers these. All other methods count as readers. */
    private static final Set<String> WRITERS = Set.of("etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange", "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseRevoke", "etcdserverpb.Lease/LeaseKeepAlive");

    private final Supplier<CompletableFuture<?>> read;

    /** @param read see {@link LazyMember#read} */
    public ReaderGuard(Supplier<CompletableFuture<?>> read) {
        this.read = read;
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        if (WRITERS.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        CompletableFuture<?> caughtUp = read.get();
        ServerCall.Listener<A> started = next.startCall(call, headers);
        if (caughtUp.isDone()) {
            return started;
        }
        Held<A> held = new Held<>(call, started);
        held.events.hold();
        CompletableFuture<?> unusedEnd = caughtUp.thenRun(() -> held.events.release(() -> {}));
        return held;
    }

    /** Passes the events of a call on, in its context, once they are released. */
    private static final class Held<A> extends ServerCall.Listener<A> {
        private final EventQueue events = new EventQueue();
        private final ServerCall<A, ?> call;
        private final ServerCall.Listener<A> to;

        Held(ServerCall<A, ?> call, ServerCall.Listener<A> to) {
            this.call = call;
            this.to = to;
        }

        @Override
        public void onMessage(A message) {
            pass(() -> to.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            pass(to::onHalfClose);
        }

        @Override
        public void onReady() {
            pass(to::onReady);
        }

        @Override
        public void onCancel() {
            pass(to::onCancel);
        }

        @Override
        public void onComplete() {
            pass(to::onComplete);
        }

        /* gRPC ends a call whose listener throws, but it does not see what a released event throws. */
        private void pass(Runnable event) {
            Context context = Context.current();
            events.run(() -> {
                try {
                    context.run(event);
                } catch (RuntimeException unexpected) {
                    LOGGER.warn("request failed unexpectedly", unexpected);
                    call.close(Status.UNKNOWN.withCause(unexpected), new Metadata());
                }
            });
        }
    }
}
