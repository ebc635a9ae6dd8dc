// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.call.internal;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.server.trace.RequestTrace;
import org.jspecify.annotations.Nullable;

/**
 * All that belongs to one call besides its messages. The transport creates it, the front door adds the permit and the timing, and
 * the services pass it on as an argument. Any thread may use it. The permit changes with each request of a stream.
 *
 * @param lifetime is cancelled when the call is over: answered, cancelled, or past its deadline
 * @param ticket asks the scheduler for the call's turns
 * @param transport null if the call does not come through a member's client port
 * @param permit knows the caller
 * @param timing has the trace
 * @param drain is cancelled when the member begins a clean stop; only for calls that wait in a queue
 */
public record RequestContext(Context lifetime, Ticket ticket, @Nullable CallTransport transport,
        Permit permit, Timing timing, Context drain) {

    /** For work without a client. */
    public static final RequestContext NONE = new RequestContext(Context.ROOT, Ticket.UNSCHEDULED,
            null);

    private static final Context.Key<RequestContext> KEY = Context.keyWithDefault("jangada-request",
            NONE);

    /** A callback that knows its call. The released methods of the services and of the member have no other parameter for the context. */
    public interface Carrier {
        RequestContext context();
    }

    private record CarryingTask(RequestContext context,
            Runnable task) implements Runnable, Carrier {
        @Override
        public void run() {
            task.run();
        }
    }

    /** The context of a call that has not passed the front door yet. */
    public RequestContext(Context lifetime, Ticket ticket, @Nullable CallTransport transport) {
        this(lifetime, ticket, transport, Permit.NONE, Timing.NONE, Context.ROOT);
    }

    /** The context of the call that {@code out} answers. Take it before you pass the work on, since it may be {@link #ambient}. */
    public static RequestContext of(StreamObserver<?> out) {
        return out instanceof Carrier carrier ? carrier.context() : ambient();
    }

    /** The context in gRPC's thread-local one. Only programs that wire the released services and guards themselves keep it there. */
    public static RequestContext ambient() {
        Context current = Context.current();
        if (current.equals(Context.ROOT)) {
            return NONE;
        }
        RequestContext found = KEY.get(current);
        RequestTrace trace = RequestTrace.current();
        return new RequestContext(current, found.ticket, found.transport, found.permit,
                trace == RequestTrace.NONE ? found.timing : () -> trace, found.drain);
    }

    /** Lets {@code task} run in this thread's {@link #ambient} context later, if the call that {@code out} answers has no other. */
    public static Runnable keepAmbient(StreamObserver<?> out, Runnable task) {
        return out instanceof Carrier ? task : Context.current().wrap(task);
    }

    /** A context of gRPC in which this one is {@link #ambient}. */
    Context toAmbient() {
        Context own = lifetime.withValue(KEY, this);
        if (timing.trace() == RequestTrace.NONE) {
            return own;
        }
        Context before = own.attach();
        try {
            return timing.trace().context();
        } finally {
            own.detach(before);
        }
    }

    /** The context of the call behind the front door. */
    public RequestContext admitted(Permit given, Timing begun) {
        return new RequestContext(lifetime, ticket, transport, given, begun, drain);
    }

    /** This context with another {@link #drain}. */
    public RequestContext withDrain(Context value) {
        return new RequestContext(lifetime, ticket, transport, permit, timing, value);
    }

    /** For work that a call waits for before it has a caller. */
    public static RequestContext timedBy(Timing timing) {
        return NONE.admitted(Permit.NONE, timing);
    }

    /** {@code task} as a {@link Carrier} of this context. */
    public Runnable carriedBy(Runnable task) {
        return new CarryingTask(this, task);
    }

    /** The cache misses of the call's connection. */
    public CacheMisses cacheMisses() {
        return transport == null ? new CacheMisses() : transport.cacheMisses();
    }

    /** Runs {@code action} when the call is over, on the thread that ends it. */
    public void whenOver(Runnable action) {
        lifetime.addListener(over -> action.run(), Runnable::run);
    }

    /** Runs {@code action} when the member begins a clean stop, or at once if it has begun one. */
    public void whenDraining(Runnable action) {
        drain.addListener(begun -> action.run(), Runnable::run);
    }
}
