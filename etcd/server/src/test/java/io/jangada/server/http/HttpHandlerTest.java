// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.HttpConfig;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests one HTTP/1.1 connection. The test controls its client and its clock. */
class HttpHandlerTest {
    private static final Duration STALL = Duration.ofMinutes(1);
    private static final String REQUEST = "GET /%d HTTP/1.1\r\nHost: x\r\n\r\n";

    private final List<HttpExchange> asked = new ArrayList<>();
    private final EmbeddedChannel connection = new EmbeddedChannel(handlers());

    private ChannelHandler[] handlers() {
        return new ChannelHandler[]{new HttpServerCodec(), new StalledRequests(STALL),
            new BoundedBody(1 << 10),
            new HttpHandler(new HttpAccess(HttpConfig.DEFAULT), asked::add)};
    }

    @AfterEach
    void close() {
        connection.finishAndReleaseAll();
    }

    @Test
    void requestsWaitUntilTheClientReadsItsAnswers() {
        say(REQUEST.formatted(1) + REQUEST.formatted(2));
        assertThat(asked).hasSize(1);
        assertThat(connection.config().isAutoRead()).isFalse();

        reads(false);
        answer(0);
        assertThat(asked).hasSize(1);

        reads(true);
        assertThat(asked).hasSize(2).last().extracting(HttpExchange::path).isEqualTo("/2");
        assertThat(connection.config().isAutoRead()).isTrue();
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() {
        say(REQUEST.formatted(1));
        reads(false);
        pass(STALL.plusSeconds(1));
        assertThat(connection.isOpen()).as("the client may have started to read").isTrue();
        pass(STALL);
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void clientThatSendsHalfARequestIsDisconnected() {
        say("POST /1 HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n1234");
        pass(STALL.plusSeconds(1));
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void idleOrWaitingClientStaysConnected() {
        pass(STALL.multipliedBy(3));
        say(REQUEST.formatted(1));
        pass(STALL.multipliedBy(3));
        answer(0);
        pass(STALL.multipliedBy(3));
        assertThat(connection.isOpen()).isTrue();
        say(REQUEST.formatted(2));
        assertThat(asked).hasSize(2);
    }

    @Test
    void http10AnswerOfUnknownLengthEndsWithTheConnection() {
        say("GET /1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
        asked.get(0).begin(HttpResponseStatus.OK, HttpExchange.TEXT);
        asked.get(0).piece("one");
        asked.get(0).end();
        connection.runPendingTasks();
        assertThat(heard()).doesNotContain("chunked").endsWith("\r\n\r\none");
        assertThat(connection.isOpen()).isFalse();
    }

    private void say(String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
    }

    private String heard() {
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = connection.readOutbound(); part != null; part = connection
                .readOutbound()) {
            text.append(part.toString(StandardCharsets.US_ASCII));
            part.release();
        }
        return text.toString();
    }

    private void answer(int at) {
        asked.get(at).send(HttpResponseStatus.OK, HttpExchange.TEXT, "");
        connection.runPendingTasks();
    }

    private void reads(boolean value) {
        connection.unsafe().outboundBuffer().setUserDefinedWritability(1, value);
        connection.runPendingTasks();
    }

    private void pass(Duration time) {
        connection.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        connection.runScheduledPendingTasks();
    }
}
