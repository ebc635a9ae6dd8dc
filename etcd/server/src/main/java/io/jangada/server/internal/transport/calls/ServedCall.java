// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.server.internal.call.CallTransport;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.internal.text.ScriptMessages;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of one call, as its service sees it. A subclass carries the messages.
 *
 * <p>The call belongs to a loop. The service gets its events there, one at a time. The last one is either
 * {@code onComplete} or {@code onCancel}. The service may call the methods of {@link ServerCall} on any thread. What it sends always goes
 * through the loop's queue. So it stays in order, and no event runs inside another.
 */
abstract sealed class ServedCall<A, B> extends ServerCall<A, B> implements CallTransport
        permits Http2Call, LocalCall {
    private static final Logger LOGGER = LoggerFactory.getLogger(ServedCall.class);
    static final Status EXPIRED = Status.DEADLINE_EXCEEDED
            .withDescription("context deadline exceeded");

    private final ServerMethodDefinition<A, B> method;
    private final Attributes attributes;
    private final ScheduledExecutorService loop;
    private final ServerStreamTracer tracer;
    private final Context.CancellableContext lifetime;
    /** Written before the service is called; read by any thread. */
    private Ticket ticket = Ticket.UNSCHEDULED;
    private @Nullable Future<?> deadline;
    private ServerCall.Listener<A> service = new ServerCall.Listener<>() {};
    /** The number of requests that the service has asked for, and not got yet. */
    private long wanted;
    private int received;
    private boolean isHalfClosed;
    private boolean isOver;
    /** The thread that runs an event, or null. Another thread may read an old value, but never finds itself here. */
    private @Nullable Thread inEvent;
    /** Written by the thread that answers; read by any thread. */
    private volatile boolean isClosed;
    /** Written by the loop; read by any thread. */
    private volatile boolean isCancelled;

    /** The call's lifetime descends from {@code parent}, and is cancelled when the call is over. */
    ServedCall(ServerMethodDefinition<A, B> method, Attributes attributes,
            ScheduledExecutorService loop,
            ServerStreamTracer tracer,
            Context parent) {
        this.method = method;
        this.attributes = attributes;
        this.loop = loop;
        this.tracer = tracer;
        this.lifetime = parent.withCancellation();
    }

    /**
     * Takes the next request; null if none has arrived in full.
     *
     * @throws StatusException if it is malformed or too long
     */
    abstract @Nullable A takeRequest() throws StatusException;

    /** Whether the client has sent its last request, and all are taken. */
    abstract boolean areRequestsOver();

    /** Sends the service's status after its messages, and then calls {@link #completed}. On the thread that answers. */
    abstract void sendEnd(Status status, Metadata trailers);

    /** Tells the client of a failure that does not come from the service. */
    abstract void sendFailure(Status status);

    /** Frees what the call holds, which is over. */
    abstract void release();

    /** Calls the service. {@code timeoutNanos} is empty for a call without a deadline. */
    final void start(Metadata headers, OptionalLong timeoutNanos, Ticket own) {
        ticket = own;
        if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
            own.markStream();
        }
        tracer.serverCallStarted(new TracedCall());
        if (timeoutNanos.isPresent() && timeoutNanos.getAsLong() <= 0) {
            fail(EXPIRED);
            return;
        }
        if (!own.isWithinRate(getMethodDescriptor())) {
            fail(EtcdError.TOO_MANY_REQUESTS.status());
            return;
        }
        if (timeoutNanos.isPresent()) {
            deadline = loop.schedule(this::expire, timeoutNanos.getAsLong(), TimeUnit.NANOSECONDS);
        }
        run(() -> {
            service = Handler.of(method.getServerCallHandler())
                    .start(new RequestContext(lifetime, own, this), this, headers);
            service.onReady();
        });
    }

    /** Ends the call, whose deadline has passed while it was served. */
    void expire() {
        fail(EXPIRED);
    }

    /** Gives the service the requests that it has asked for. */
    final void requestsArrived() {
        run(() -> {});
    }

    /** Tells the service that the client takes more messages. */
    final void becameReady() {
        run(service::onReady);
    }

    private void run(Runnable event) {
        if (!isOpen()) {
            return;
        }
        inEvent = Thread.currentThread();
        try {
            event.run();
            passRequests();
        } catch (StatusException refused) {
            fail(refused.getStatus());
        } catch (RuntimeException | LinkageError | VirtualMachineError unexpected) {
            LOGGER.warn(ScriptMessages.REQUEST_FAILED, unexpected);
            fail(Status.UNKNOWN
                    .withDescription("request failed unexpectedly: see the member's log"));
        } finally {
            inEvent = null;
        }
    }

    private void passRequests() throws StatusException {
        A request;
        while (isOpen() && !ticket.isClosed() && wanted > 0 && (request = takeRequest()) != null) {
            wanted--;
            tracer.inboundMessage(received++);
            service.onMessage(request);
        }
        if (isOpen() && !ticket.isClosed() && !isHalfClosed && areRequestsOver()) {
            isHalfClosed = true;
            service.onHalfClose();
        }
    }

    /** The status of a call that the scheduler has ended. It looks like a refusal only if the call has certainly changed nothing. */
    final Status refusal() {
        MethodDescriptor<A, B> called = getMethodDescriptor();
        boolean hasBegun = called.getType().clientSendsOneMessage() ? isHalfClosed : received > 0;
        boolean mayHaveWritten = hasBegun && !ticket.hasDroppedWrite()
                && !isScan();
        return (mayHaveWritten ? EtcdError.TIMEOUT : EtcdError.TOO_MANY_REQUESTS).status();
    }

    /** Whether the method only scans the store. Any thread. */
    final boolean isScan() {
        return MethodTable.of(getMethodDescriptor()).effect() == ApiMethod.Effect.SCAN;
    }

    /** Ends the call for both sides. */
    final void fail(Status status) {
        if (!isOver) {
            cancelled(status);
            sendFailure(status);
        }
    }

    /** Ends the call without its answer. */
    final void cancelled(Status status) {
        if (!isOver) {
            isCancelled = true;
            end(status, service::onCancel);
        }
    }

    /** Ends the call, whose whole answer is sent. */
    final void completed(Status status) {
        if (!isOver) {
            end(status, service::onComplete);
        }
    }

    private void end(Status status, Runnable lastEvent) {
        isOver = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        release();
        tracer.streamClosed(status);
        try (lifetime) {
            lastEvent.run();
        } catch (RuntimeException | LinkageError | VirtualMachineError unexpected) {
            LOGGER.warn(ScriptMessages.REQUEST_FAILED, unexpected);
        }
    }

    /** Runs {@code task} on the loop. Returns false if the loop has stopped, and with it the call. Any thread. */
    @CanIgnoreReturnValue
    final boolean later(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Whether the service may still send. Any thread. */
    final boolean isOpen() {
        return !isClosed && !isCancelled;
    }

    final boolean isOver() {
        return isOver;
    }

    final Ticket ticket() {
        return ticket;
    }

    final Context lifetime() {
        return lifetime;
    }

    final ServerStreamTracer tracer() {
        return tracer;
    }

    @Override
    public final void request(int count) {
        if (Thread.currentThread().equals(inEvent)) {
            wanted += count;
        } else {
            later(() -> run(() -> wanted += count));
        }
    }

    @Override
    public final void close(Status status, Metadata trailers) {
        if (isOpen()) {
            isClosed = true;
            sendEnd(status, trailers);
        }
    }

    @Override
    public final boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public final Attributes getAttributes() {
        return attributes;
    }

    @Override
    public final MethodDescriptor<A, B> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }

    private final class TracedCall extends ServerStreamTracer.ServerCallInfo<A, B> {
        @Override
        public MethodDescriptor<A, B> getMethodDescriptor() {
            return method.getMethodDescriptor();
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public @Nullable String getAuthority() {
            return null;
        }
    }
}
