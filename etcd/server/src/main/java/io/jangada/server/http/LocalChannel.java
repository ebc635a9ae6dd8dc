// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.jangada.server.grpc.GatedRegistry;
import io.jangada.server.grpc.ResponseBudget;
import io.jangada.server.internal.transport.LocalCall;
import io.jangada.server.internal.transport.Services;
import io.jangada.server.metrics.ServerMetrics;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Lets the JSON API call the gRPC services. The calls pass the same checks as calls from the network. Thread-safe. */
public final class LocalChannel implements AutoCloseable {
    private final GatedRegistry registry;
    private final Services services;
    private final ResponseBudget budget;
    private final Set<LocalCall<?, ?>> open = ConcurrentHashMap.newKeySet();

    /**
     * A channel to {@code services}.
     *
     * @param tracers observe the calls
     * @param budget limits the memory for answers
     */
    public LocalChannel(GatedRegistry services, ServerStreamTracer.Factory tracers,
            ResponseBudget budget) {
        this.registry = services;
        this.services = new Services(services, tracers);
        this.budget = budget;
    }

    /** A channel to {@code services}, whose calls and bytes count in {@code metrics}. */
    public LocalChannel(GatedRegistry services, ServerMetrics metrics, ResponseBudget budget) {
        this(services, metrics.grpc(), budget);
    }

    /** Runs {@code action} when the services are available: now, or later on the thread that opens them. */
    void whenOpen(Runnable action) {
        registry.whenOpen(action);
    }

    /** Cancels {@code action}. */
    void forget(Runnable action) {
        registry.forget(action);
    }

    ResponseBudget budget() {
        return budget;
    }

    /** Starts a call, and asks for its first answer. On the loop of {@code origin}. */
    LocalCall<?, ?> call(MethodDescriptor<Message, Message> method, LocalCall.Origin origin,
            ClientCall.Listener<Message> caller) {
        LocalCall<?, ?> call = LocalCall.start(services, method, origin, caller);
        open.add(call);
        call.whenOver(() -> open.remove(call));
        call.askForAnswer();
        return call;
    }

    /** Ends the open calls. */
    @Override
    public void close() {
        open.forEach(
                call -> call.failLater(Status.UNAVAILABLE.withDescription("the member stops")));
    }
}
