// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.calls.LocalCall;
import io.jangada.server.internal.transport.calls.Services;
import io.jangada.server.internal.transport.gateway.Gateway;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Lets the JSON API call the gRPC services. The calls pass the same checks as calls from the network. Thread-safe. */
public final class LocalChannel implements AutoCloseable {
    private final GatedRegistry registry;
    private final Services services;
    private final Set<LocalCall<?, ?>> open = Collections.synchronizedSet(new LinkedHashSet<>());

    /**
     * A channel to {@code services}.
     *
     * @param tracers observe the calls
     */
    public LocalChannel(GatedRegistry services, ServerStreamTracer.Factory tracers) {
        this.registry = services;
        this.services = new Services(services, tracers);
    }

    /** The JSON API, with its calls on this channel. */
    Gateway gateway(int messageBytesMax) {
        return new Gateway(registry, this::call, messageBytesMax);
    }

    private LocalCall<?, ?> call(MethodDescriptor<Message, Message> method,
            LocalCall.Origin origin) {
        LocalCall<?, ?> call = LocalCall.start(services, method, origin);
        open.add(call);
        call.whenOver(() -> open.remove(call));
        return call;
    }

    /** Ends the open calls. */
    @Override
    public void close() {
        List.copyOf(open).forEach(
                call -> call.failLater(
                        Status.UNAVAILABLE.withDescription("the member is shutting down")));
    }
}
