// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

/** Serves the requests for a path. The connection's Netty loop calls it; it must not block. */
@FunctionalInterface
public interface HttpEndpoint {
    /** Answers the request, now or later, exactly once. */
    void handle(HttpExchange exchange);
}
