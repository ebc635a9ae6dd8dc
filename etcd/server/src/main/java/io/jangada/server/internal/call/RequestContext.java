// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import io.grpc.Context;
import io.jangada.server.internal.scheduler.Ticket;
import org.jspecify.annotations.Nullable;

/**
 * All that belongs to one call besides its messages. The transport creates it, the front door adds the permit, the timing, the gate and
 * the audit, and the services pass it on as an argument. Any thread may use it. A stream's permit changes with each request.
 *
 * @param lifetime is cancelled when the call is over: answered, cancelled, or past its deadline
 * @param ticket asks the scheduler for the call's turns
 * @param transport null for work without a client
 * @param permit knows the caller
 * @param timing has the trace
 * @param gate may refuse linearizable reads
 * @param audit learns of the call's proposals
 * @param drain is cancelled when the member begins a clean stop; only for calls that wait in a queue
 */
public record RequestContext(Context lifetime, Ticket ticket, @Nullable CallTransport transport,
        Permit permit, Timing timing, ReadGate gate, Audit audit, Context drain) {

    /** For work without a client. */
    public static final RequestContext NONE = new RequestContext(Context.ROOT, Ticket.UNSCHEDULED,
            null);

    /** The context of a call that has not passed the front door yet. */
    public RequestContext(Context lifetime, Ticket ticket, @Nullable CallTransport transport) {
        this(lifetime, ticket, transport, Permit.NONE, Timing.NONE, ReadGate.OPEN, Audit.NONE,
                Context.ROOT);
    }

    /** The context of the call behind the front door. */
    public RequestContext admitted(Permit given, Timing begun, ReadGate reads, Audit follower) {
        return new RequestContext(lifetime, ticket, transport, given, begun, reads, follower,
                drain);
    }

    /** This context with another {@link #drain}. */
    public RequestContext withDrain(Context value) {
        return new RequestContext(lifetime, ticket, transport, permit, timing, gate, audit, value);
    }

    /** For work that a call waits for before it has a caller. */
    public static RequestContext timedBy(Timing timing) {
        return NONE.admitted(Permit.NONE, timing, ReadGate.OPEN, Audit.NONE);
    }

    /** The cache misses of the call's connection. */
    public CacheMisses cacheMisses() {
        return transport == null ? new CacheMisses() : transport.cacheMisses();
    }

    /** Runs {@code action} when the call is over, on the thread that ends it. */
    public void whenOver(Runnable action) {
        lifetime.addListener(_ -> action.run(), Runnable::run);
    }

    /** Runs {@code action} when the member begins a clean stop, or at once if it has begun one. */
    public void whenDraining(Runnable action) {
        drain.addListener(_ -> action.run(), Runnable::run);
    }
}
