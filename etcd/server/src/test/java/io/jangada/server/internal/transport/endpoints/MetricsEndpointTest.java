// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.HttpConfig;
import io.jangada.server.internal.transport.connections.HttpBytes;
import io.jangada.server.internal.transport.connections.HttpHandler;
import io.jangada.server.internal.transport.exchange.HttpAccess;
import io.jangada.server.internal.transport.exchange.HttpService;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MetricsEndpointTest {
    @Test
    void scrapeThatHangsHoldsUpNoLoopAndOnlyALimitedNumberWait() {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<byte[]> text = new CompletableFuture<>();
        MetricsEndpoint endpoint = new MetricsEndpoint(() -> {
            begun.complete(true);
            return text.join();
        });
        try {
            assertThat(scrape(endpoint)).isEmpty();
            assertThat(begun.join()).isTrue();
            for (int i = 0; i < MetricsEndpoint.WAITING_MAX; i++) {
                assertThat(scrape(endpoint)).isEmpty();
            }
            assertThat(scrape(endpoint)).contains(HttpResponseStatus.SERVICE_UNAVAILABLE);
        } finally {
            text.complete(new byte[0]);
        }
    }

    /** The status, if the answer comes at once. */
    private static Optional<HttpResponseStatus> scrape(MetricsEndpoint endpoint) {
        var connection = new EmbeddedChannel(
                new HttpHandler(new HttpService(new HttpAccess(HttpConfig.DEFAULT), endpoint, 0),
                        new HttpBytes()));
        connection.writeInbound(
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/metrics"));
        return Optional.<HttpResponse>ofNullable(connection.readOutbound())
                .map(HttpResponse::status);
    }
}
