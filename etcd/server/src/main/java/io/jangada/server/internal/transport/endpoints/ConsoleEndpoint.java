// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.server.internal.audit.Remote;
import io.jangada.server.internal.console.Console;
import io.jangada.server.internal.console.ConsoleFiles;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.transport.calls.ClientChannel;
import io.jangada.server.internal.transport.calls.ConsoleHeaders;
import io.jangada.server.internal.transport.exchange.GatewayError;
import io.jangada.server.internal.transport.exchange.GatewayMetadata;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.jangada.server.internal.transport.exchange.HttpRoutes;
import io.jangada.server.internal.transport.gateway.Gateway;
import io.jangada.server.internal.transport.gateway.GatewayRoute;
import io.jangada.server.internal.transport.gateway.GatewayRoutes;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console: the page at {@code /console}, its data below {@code /console/api/}, and the JSON API below {@code /console/v3/}.
 * Pages of other sites may use none of these, whatever {@code --cors} says. So a client's certificate may name the user here. Thread-safe.
 *
 * @param console answers the page
 * @param files the page
 * @param gateway null if the member does not serve the JSON API
 * @param others serves the other paths
 */
public record ConsoleEndpoint(Console console, ConsoleFiles files, ConsoleUsers users,
        @Nullable Gateway gateway, HttpEndpoint others)
        implements
            HttpEndpoint {

    private static final String PATH = "/console";
    private static final String API = "api/";
    private static final String V3 = "v3/";
    /** etcd's JSON API has no such method, so only the console gets it. */
    private static final GatewayRoute SPACE = new GatewayRoute(
            GatewayRoutes.ofMessages(ReportService.SPACE));
    private static final Set<String> OWN_SITE = Set.of("", ConsoleUsers.OWN_PAGE, "none");

    @Override
    public void handle(HttpExchange exchange) {
        String path = exchange.path();
        if (!path.equals(PATH) && !path.startsWith(PATH + "/")) {
            others.handle(exchange);
            return;
        }
        ConsoleHeaders.protect(exchange.addedHeaders());
        String name = path.substring(Math.min(path.length(), PATH.length() + 1));
        if (name.startsWith(V3)) {
            call(exchange, name.substring(V3.length()));
            return;
        }
        if (!exchange.isGet()) {
            return;
        }
        if (name.startsWith(API)) {
            ask(exchange, name.substring(API.length()));
        } else {
            files.find(name).ifPresentOrElse(
                    file -> exchange.send(HttpResponseStatus.OK, file.type(), file.content()),
                    () -> HttpRoutes.notFound(exchange));
        }
    }

    /** If the browser says that another site sent the request, answers with {@code 403} and returns false. */
    private static boolean isOwn(HttpExchange exchange) {
        if (OWN_SITE.contains(exchange.headers().get(ConsoleUsers.SITE, ""))) {
            return true;
        }
        exchange.send(HttpResponseStatus.FORBIDDEN, HttpExchange.TEXT,
                "cross-site request refused: only the console's own page may call this endpoint\n");
        return false;
    }

    private void call(HttpExchange exchange, String method) {
        GatewayRoute route = method.equals("space") ? SPACE : Gateway.route("/" + V3 + method);
        if (gateway == null || route == null) {
            HttpRoutes.notFound(exchange);
        } else if (isOwn(exchange)) {
            HttpHeaders headers = exchange.headers();
            gateway.post(exchange, route, users.of(exchange, method)
                    .map(user -> GatewayMetadata.ofCertificate(headers, user))
                    .orElseGet(() -> GatewayMetadata.of(headers)));
        }
    }

    private void ask(HttpExchange exchange, String question) {
        if (isOwn(exchange)) {
            HttpHeaders headers = exchange.headers();
            answer(exchange, question, users.of(exchange)
                    .map(user -> GatewayMetadata.ofCertificate(headers, user))
                    .orElseGet(() -> GatewayMetadata.of(headers)));
        }
    }

    private void answer(HttpExchange exchange, String question, Metadata metadata) {
        Channel channel = exchange.context().channel();
        var client = new Remote(channel.remoteAddress(), ClientChannel.commonName(channel));
        console.answer(question, metadata, client, new Console.Answer() {
            @Override
            public void json(String text) {
                exchange.send(HttpResponseStatus.OK, HttpExchange.JSON, text);
            }

            @Override
            public void failed(Status why) {
                exchange.send(GatewayError.httpStatus(why.getCode()), HttpExchange.JSON,
                        GatewayError.json(why));
            }
        });
    }
}
