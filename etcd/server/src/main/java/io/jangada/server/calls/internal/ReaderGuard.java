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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the {@link LazyMember} of each call that may see its state, and holds the call back until the member has caught up. Thread-safe.
 */
public final class ReaderGuard implements ServerInterceptor {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReaderGuard.class);
    /** The log answers these. All other methods count as readers. */
    private static final Set<String> WRITERS = Set.of("etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange", "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseRevoke");
    /** The permission for a renewal depends on the lease's keys, and only this member checks it. */
    private static final String RENEWALS = "etcdserverpb.Lease/LeaseKeepAlive";

    private final Supplier<CompletableFuture<?>> read;
    private final BooleanSupplier checksPermissions;

    /**
     * @param read see {@link LazyMember#read}
     * @param checksPermissions whether authentication is on
     */
    public ReaderGuard(Supplier<CompletableFuture<?>> read, BooleanSupplier checksPermissions) {
        this.read = read;
        this.checksPermissions = checksPermissions;
    }

    /** Whether a call of the method with this full name may see the member's state. */
    public static boolean isReader(String method) {
        return !WRITERS.contains(method);
    }

    @Override
    public <A, B> ServerCall.Listener<A> interceptCall(ServerCall<A, B> call, Metadata headers,
            ServerCallHandler<A, B> next) {
        String method = call.getMethodDescriptor().getFullMethodName();
        if (method.equals(RENEWALS)) {
            return new Held<>(call, next.startCall(call, headers), checksPermissions);
        }
        return !isReader(method) || read.get().isDone()
                ? next.startCall(call, headers)
                : new Held<>(call, next.startCall(call, headers), () -> true);
    }

    /** Passes the events of a call on, in its context. A request that reads waits until the member has caught up. */
    private final class Held<A> extends ServerCall.Listener<A> {
        private final EventQueue events = new EventQueue();
        private final ServerCall<A, ?> call;
        private final ServerCall.Listener<A> to;
        private final BooleanSupplier reads;

        Held(ServerCall<A, ?> call, ServerCall.Listener<A> to, BooleanSupplier reads) {
            this.call = call;
            this.to = to;
            this.reads = reads;
        }

        @Override
        public void onMessage(A message) {
            if (reads.getAsBoolean()) {
                events.run(this::holdUntilCaughtUp);
            }
            pass(() -> to.onMessage(message));
        }

        private void holdUntilCaughtUp() {
            CompletableFuture<?> caughtUp = read.get();
            if (!caughtUp.isDone()) {
                events.hold();
                CompletableFuture<?> unusedEnd = caughtUp.thenRun(() -> events.release(() -> {}));
            }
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
                } catch (RuntimeException | LinkageError | VirtualMachineError unexpected) {
                    LOGGER.warn("request failed unexpectedly", unexpected);
                    call.close(Status.UNKNOWN.withCause(unexpected), new Metadata());
                }
            });
        }
    }
}
