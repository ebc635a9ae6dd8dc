// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.calls.internal;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A stream that both its service and a guard can end. gRPC's calls do not allow two threads, so a lock protects each step. Messages that
 * the service sends after the end are dropped. Thread-safe.
 */
public final class EndableCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private final Set<EndableCall<?, ?>> open;
    private boolean closed;
    private ServerCall.@Nullable Listener<A> service;

    /** Wraps {@code call}, and stays in the concurrent set {@code open} until the call ends. */
    public EndableCall(ServerCall<A, B> call, Set<EndableCall<?, ?>> open) {
        super(call);
        this.open = open;
        open.add(this);
    }

    /** The listener for the call's events: it updates {@code open}, and passes the events to the service's listener {@code of}. */
    public synchronized ServerCall.Listener<A> listener(ServerCall.Listener<A> of) {
        service = of;
        return new SimpleForwardingServerCallListener<>(of) {
            @Override
            public void onCancel() {
                open.remove(EndableCall.this);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                open.remove(EndableCall.this);
                super.onComplete();
            }
        };
    }

    /** Ends the stream with {@code status}, unless it has already ended. The service sees a cancelled call. */
    public void end(Status status) {
        ServerCall.Listener<A> ended;
        synchronized (this) {
            ended = service;
            if (closed || ended == null) {
                return;
            }
            close(status, new Metadata());
        }
        ended.onCancel();
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(B message) {
        if (!closed) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            open.remove(this);
            super.close(status, trailers);
        }
    }
}
