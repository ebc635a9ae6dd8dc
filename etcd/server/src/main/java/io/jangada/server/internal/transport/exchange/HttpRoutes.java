// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/**
 * The endpoints by path. Immutable.
 *
 * @param exact endpoints for single paths
 * @param prefix of the paths for {@code below}
 * @param below serves all other paths that begin with {@code prefix}
 */
public record HttpRoutes(Map<String, HttpEndpoint> exact, String prefix, HttpEndpoint below)
        implements
            HttpEndpoint {

    public HttpRoutes {
        exact = Map.copyOf(exact);
    }

    /** Routes for single paths only. */
    public static HttpRoutes of(Map<String, HttpEndpoint> exact) {
        return new HttpRoutes(exact, "/", HttpRoutes::notFound);
    }

    @Override
    public void handle(HttpExchange exchange) {
        HttpEndpoint endpoint = exact.get(exchange.path());
        if (endpoint != null) {
            endpoint.handle(exchange);
        } else if (exchange.path().startsWith(prefix)) {
            below.handle(exchange);
        } else {
            notFound(exchange);
        }
    }

    public static void notFound(HttpExchange exchange) {
        exchange.send(HttpResponseStatus.NOT_FOUND, HttpExchange.TEXT, "404 page not found\n");
    }
}
