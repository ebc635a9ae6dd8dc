// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC methods of this member. They are unavailable until the member is ready: the port is bound before the data directory is touched.
 * As with etcd, clients that connect in the meantime wait. Thread-safe.
 */
public final class GatedRegistry extends HandlerRegistry {
    /** Passes messages on without decoding them. */
    private static final MethodDescriptor.Marshaller<InputStream> RAW = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    };

    /** Actions that run when the registry opens. */
    private final Set<Runnable> waiting = Collections.synchronizedSet(new LinkedHashSet<>());
    /** Written once by the starting thread; read by the Netty loops. */
    private volatile boolean isOpen;
    /** Written once by the starting thread, before {@link #methods}; read by the Netty loops. */
    private volatile List<ServerServiceDefinition> services = List.of();
    /** Written once by the starting thread; read by the Netty loops. */
    private volatile Map<String, ServerMethodDefinition<?, ?>> methods = Map.of();

    /** Serves all methods of {@code definitions} from now on. */
    public void open(List<ServerServiceDefinition> definitions) {
        services = List.copyOf(definitions);
        methods = definitions.stream().flatMap(service -> service.getMethods().stream())
                .collect(Collectors.toUnmodifiableMap(
                        method -> method.getMethodDescriptor().getFullMethodName(),
                        method -> method));
        isOpen = true;
        List.copyOf(waiting).forEach(this::run);
    }

    /** Whether the methods are served. */
    public boolean isOpen() {
        return isOpen;
    }

    /** Runs {@code action} once, when the registry is open: now, or later on the thread that opens it. {@link #forget} cancels it. */
    public void whenOpen(Runnable action) {
        waiting.add(action);
        if (isOpen) {
            run(action);
        }
    }

    /** Cancels {@code action}. */
    public void forget(Runnable action) {
        waiting.remove(action);
    }

    private void run(Runnable action) {
        if (waiting.remove(action)) {
            action.run();
        }
    }

    /** The services that gRPC's reflection lists; none before the registry opens. */
    @Override
    public List<ServerServiceDefinition> getServices() {
        return services;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name,
            @Nullable String authority) {
        ServerMethodDefinition<?, ?> found = methods.get(name);
        return found == null
                ? ServerMethodDefinition.create(MethodDescriptor.newBuilder(RAW, RAW)
                        .setType(MethodDescriptor.MethodType.UNKNOWN).setFullMethodName(name)
                        .build(), GatedRegistry::refuse)
                : found;
    }

    private static ServerCall.Listener<InputStream> refuse(
            ServerCall<InputStream, InputStream> call,
            Metadata headers) {
        call.close(Status.UNIMPLEMENTED.withDescription("etcdserver: "
                + call.getMethodDescriptor().getFullMethodName()
                + " is not implemented by this version of Jangada"), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
