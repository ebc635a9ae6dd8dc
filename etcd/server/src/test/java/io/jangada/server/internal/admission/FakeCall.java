// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.call.Handler;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call without a network, together with its service. The service records the messages and their callers. */
public final class FakeCall<A, B> extends ServerCall<A, B> implements Handler<A, B> {
    public final List<A> received = new ArrayList<>();
    public final List<Caller> callers = new ArrayList<>();
    public final List<Optional<EtcdError>> refusals = new ArrayList<>();
    public final List<B> sent = new ArrayList<>();
    public boolean halfClosed;
    public boolean serviceCanceled;
    public @Nullable Status closedWith;
    public Attributes attributes = Attributes.EMPTY;
    private final MethodDescriptor<A, B> method;
    private @Nullable ServerCall<A, B> admitted;
    private @Nullable RequestContext context;

    public FakeCall(MethodDescriptor<A, B> method) {
        this.method = method;
    }

    /** Begins the call at {@code door}, as a transport does. Returns the listener for the client's events. */
    public Listener<A> enter(FrontDoor door, Metadata headers) {
        return enter(door, headers, this);
    }

    /** The same, with another service behind the door. */
    public Listener<A> enter(FrontDoor door, Metadata headers, Handler<A, B> service) {
        return door.admit(RequestContext.NONE, this, headers, service);
    }

    /** The call as its service sees it, for sending answers. */
    public ServerCall<A, B> asService() {
        return Objects.requireNonNull(admitted, "the call was not admitted");
    }

    /** The context that the service got. */
    public RequestContext context() {
        return Objects.requireNonNull(context, "the call was not admitted");
    }

    @Override
    public Listener<A> start(RequestContext given, ServerCall<A, B> call, Metadata headers) {
        admitted = call;
        context = given;
        return new Listener<>() {
            @Override
            public void onMessage(A message) {
                received.add(message);
                refusals.add(given.permit().refusalInStream());
                callers.add(given.permit().caller());
            }

            @Override
            public void onHalfClose() {
                halfClosed = true;
                if (!received.isEmpty()) { // A unary method runs only now.
                    callers.set(callers.size() - 1, given.permit().caller());
                }
            }

            @Override
            public void onCancel() {
                serviceCanceled = true;
            }
        };
    }

    @Override
    public void request(int numMessages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(B message) {
        sent.add(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closedWith != null) {
            throw new IllegalStateException("closed twice");
        }
        closedWith = status;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<A, B> getMethodDescriptor() {
        return method;
    }
}
