// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.InternalServer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The methods that a transport serves, and the observers of their calls. Thread-safe: immutable. */
public final class Services {
    /** Observes nothing. */
    public static final ServerStreamTracer.Factory UNTRACED = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {};
        }
    };

    private final HandlerRegistry registry;
    private final ServerStreamTracer.Factory tracers;
    private final Context root = Context.ROOT.withValue(InternalServer.SERVER_CONTEXT_KEY,
            new Listing());

    /** {@code registry} must have a method for each name, if only one that refuses its calls. */
    public Services(HandlerRegistry registry, ServerStreamTracer.Factory tracers) {
        this.registry = registry;
        this.tracers = tracers;
    }

    /** The method with the full {@code name}. */
    public ServerMethodDefinition<?, ?> method(String name) {
        return Objects.requireNonNull(registry.lookupMethod(name), name);
    }

    ServerStreamTracer tracer(MethodDescriptor<?, ?> method, Metadata headers) {
        return tracers.newServerStreamTracer(method.getFullMethodName(), headers);
    }

    /** The context from which those of all calls descend. */
    Context root() {
        return root;
    }

    /** gRPC's reflection service asks the server in its call's context for the services, and for nothing else. */
    private final class Listing extends Server {
        @Override
        public List<ServerServiceDefinition> getMutableServices() {
            return registry.getServices();
        }

        @Override
        public Server start() {
            return this;
        }

        @Override
        public Server shutdown() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Server shutdownNow() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long time, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void awaitTermination() {
            throw new UnsupportedOperationException();
        }
    }
}
