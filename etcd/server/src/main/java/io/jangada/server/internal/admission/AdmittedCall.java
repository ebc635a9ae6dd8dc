// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.EventQueue;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.Timing;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.text.ScriptMessages;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that has passed the {@link FrontDoor}. It checks each request and response, and lets the member end the call.
 *
 * <p>gRPC's calls do not allow two threads, so a lock protects each step. What the service sends after the end is dropped. Thread-safe.
 */
final class AdmittedCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private static final Logger LOGGER = LoggerFactory.getLogger(AdmittedCall.class);

    private final Admission admission;
    private final Permit permit;
    private final Timing timing;
    private final Audit audit;
    private final boolean requiresLeader;
    private final EventQueue events = new EventQueue(this::failed);
    /* These three are written while the call starts, before another thread can end it. */
    private ServerCall.@Nullable Listener<A> service;
    private @Nullable OpenStreams streams;
    private Context.@Nullable CancellableContext drain;
    /** Written with the lock; read by any thread. */
    private volatile boolean isClosed;

    AdmittedCall(ServerCall<A, B> call, Metadata headers, Admission admission, Permit permit,
            Timing timing, Audit audit) {
        super(call);
        this.admission = admission;
        this.permit = permit;
        this.timing = timing;
        this.audit = audit;
        requiresLeader = isStream() && Admission.requiresLeader(headers);
    }

    boolean isStream() {
        return getMethodDescriptor().getType() != MethodType.UNARY;
    }

    /** Returns the listener for the transport's events, which passes them on to {@code started}. */
    ServerCall.Listener<A> deliverTo(ServerCall.Listener<A> started) {
        service = started;
        return new Incoming(started);
    }

    /** A context that {@link #drain} cancels. */
    Context newDrain() {
        drain = Context.ROOT.withCancellation();
        return drain;
    }

    /** Stays in {@code open} until the transport's last event. */
    void join(OpenStreams open) {
        streams = open;
        open.add(this);
        endIfRestricted(); // A restriction may have come while the call began.
        if (open.isDraining()) {
            drain();
        }
    }

    /** Tells the service that the member stops. The service ends the call, because it must clean up first. */
    void drain() {
        if (drain != null) {
            drain.close();
        }
    }

    void endIfRestricted() {
        Status restriction = isStream() ? admission.restriction() : null;
        if (restriction != null) {
            end(restriction);
        }
    }

    void endIfLeaderIsRequired() {
        if (requiresLeader) {
            end(EtcdError.NO_LEADER);
        }
    }

    void endIfUnpermitted() {
        permit.refusalAfterChange().ifPresent(this::end);
    }

    private void failed(Throwable unexpected) {
        LOGGER.warn(ScriptMessages.REQUEST_FAILED, unexpected);
        end(Status.UNKNOWN.withCause(unexpected));
    }

    private void end(EtcdError error) {
        end(error.status());
    }

    /** The service sees a cancelled call. */
    private void end(Status status) {
        if (maybeClose(status, new Metadata()) && service != null) {
            service.onCancel();
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isClosed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public void sendMessage(B response) {
        permit.refusalOfResponse(response).ifPresent(this::end);
        synchronized (this) {
            if (!isClosed) {
                audit.sent(response);
                super.sendMessage(response);
                timing.sent(response);
            }
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        boolean _ = maybeClose(status, trailers);
    }

    private synchronized boolean maybeClose(Status status, Metadata trailers) {
        if (isClosed) {
            return false;
        }
        isClosed = true;
        Status last = isStream() ? status : admission.finalStatus(status);
        audit.closed(last);
        timing.close(delegate(), last, trailers);
        return true;
    }

    private final class Incoming extends ServerCall.Listener<A> {
        private final ServerCall.Listener<A> to;

        Incoming(ServerCall.Listener<A> to) {
            this.to = to;
        }

        @Override
        public void onMessage(A request) {
            timing.received(request);
            Status refusal = admission.refusalOfRequest(request);
            if (refusal == null) {
                events.run(() -> checkOnceAwake(request));
            } else {
                audit.received(request);
                close(refusal, new Metadata());
            }
        }

        private void checkOnceAwake(A request) {
            CompletableFuture<?> caughtUp = admission.wake();
            if (caughtUp == null) {
                check(request);
                return;
            }
            events.hold();
            var _ = caughtUp.thenRun(() -> events.release(() -> check(request)));
        }

        private void check(A request) {
            audit.received(request);
            permit.check(request, events, () -> {
                if (!isClosed) {
                    audit.served();
                    to.onMessage(request);
                }
            }, AdmittedCall.this::end);
        }

        @Override
        public void onHalfClose() {
            events.run(() -> {
                if (!isClosed) {
                    to.onHalfClose();
                }
            });
        }

        @Override
        public void onReady() {
            events.run(to::onReady);
        }

        @Override
        public void onCancel() {
            last(() -> {
                audit.cancelled();
                to.onCancel();
            });
        }

        @Override
        public void onComplete() {
            last(to::onComplete);
        }

        private void last(Runnable event) {
            if (streams != null) {
                streams.remove(AdmittedCall.this);
            }
            events.run(event);
        }
    }
}
