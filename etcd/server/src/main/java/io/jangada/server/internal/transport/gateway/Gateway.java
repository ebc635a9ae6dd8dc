// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.gateway;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.calls.CallHeaders;
import io.jangada.server.internal.transport.calls.LocalCall;
import io.jangada.server.internal.transport.calls.OpenCalls;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The API as JSON over HTTP. A POST to {@code /v3/...} calls a method. A web socket at the same path calls it, too, with one message in
 * each frame. Thread-safe.
 */
public final class Gateway implements HttpEndpoint {
    private static final class Routes {
        /** Created by {@code WarmUp}, so that it does not delay the first election. */
        private static final Map<String, GatewayRoute> ALL = GatewayRoutes.all();
    }

    private static final String TIMEOUT = "grpc-timeout";

    private final GatedRegistry services;
    private final Calls calls;
    private final int messageBytesMax;

    /** Starts a call. On the loop of {@code origin}. */
    public interface Calls {
        LocalCall<?, ?> start(MethodDescriptor<Message, Message> method, LocalCall.Origin origin);
    }

    /**
     * A gateway to {@code services}.
     *
     * @param messageBytesMax the maximum length of a message on a web socket
     */
    public Gateway(GatedRegistry services, Calls calls, int messageBytesMax) {
        this.services = services;
        this.calls = calls;
        this.messageBytesMax = messageBytesMax;
    }

    /** The method at {@code path}, or null. */
    public static @Nullable GatewayRoute route(String path) {
        return Routes.ALL.get(path);
    }

    @Override
    public void handle(HttpExchange exchange) {
        GatewayRoute route = route(exchange.path());
        if (route == null) {
            refuse(exchange, Status.NOT_FOUND, "Not Found");
        } else if (exchange.isWebSocket()) {
            whenOpen(exchange, () -> upgrade(exchange, route));
        } else {
            post(exchange, route, exchange.metadata());
        }
    }

    /** Calls the method of {@code route} with {@code metadata}, if {@code exchange} is a POST. */
    public void post(HttpExchange exchange, GatewayRoute route, Metadata metadata) {
        if (exchange.method().equals(HttpMethod.POST)) {
            whenOpen(exchange, () -> call(exchange, route, metadata));
        } else {
            refuse(exchange, Status.UNIMPLEMENTED, "Method Not Allowed");
        }
    }

    private void whenOpen(HttpExchange exchange, Runnable answer) {
        Runnable waiting = () -> exchange.inLoop(() -> {
            if (!exchange.isOver()) {
                answer.run();
            }
        });
        exchange.onClose(() -> services.forget(waiting));
        services.whenOpen(waiting);
    }

    private static void refuse(HttpExchange exchange, Status code, String why) {
        exchange.sendError(code.withDescription(why));
    }

    private void call(HttpExchange exchange, GatewayRoute route, Metadata metadata) {
        String timeout = exchange.headers().get(TIMEOUT, "");
        OptionalLong nanos = CallHeaders.timeoutNanos(timeout);
        if (nanos.isEmpty() && !timeout.isEmpty()) {
            refuse(exchange, Status.INVALID_ARGUMENT, "invalid grpc-timeout: " + timeout);
            return;
        }
        var requests = new GatewayRequests(route, exchange.ticket(), () -> {});
        requests.add(exchange.body().take());
        requests.end();
        var _ = start(exchange, route,
                new LocalCall.Origin(exchange.context().channel(), metadata, nanos.orElse(0),
                        exchange.ticket(), requests, new LinesSink(exchange, route)));
    }

    private LocalCall<?, ?> start(HttpExchange exchange, GatewayRoute route,
            LocalCall.Origin origin) {
        if (exchange.isWebSocket() || !OpenCalls.isAwaited(route.method())) {
            exchange.exemptFromDrain();
        }
        LocalCall<?, ?> call = calls.start(route.method(), origin);
        exchange.onClose(call::cancel);
        exchange.onRefusal(call::refused);
        return call;
    }

    private void upgrade(HttpExchange exchange, GatewayRoute route) {
        @Nullable
        GatewaySocket socket = GatewaySocket.open(exchange, route, messageBytesMax);
        if (socket != null) {
            socket.start(start(exchange, route,
                    new LocalCall.Origin(exchange.context().channel(), exchange.metadata(), 0,
                            exchange.ticket(), socket.requests(), socket)));
        }
    }
}
