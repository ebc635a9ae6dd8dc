// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.HttpConfig;
import io.jangada.server.internal.transport.exchange.HttpAccess;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests one HTTP/1.1 connection. The test controls its client and its clock. */
class HttpHandlerTest {
    private static final Duration STALL = Duration.ofMinutes(1);
    private static final String REQUEST = "GET /%d HTTP/1.1\r\nHost: x\r\n\r\n";

    private final List<HttpExchange> asked = new ArrayList<>();
    private final HttpConnection client = new HttpConnection(
            new HttpPipeline(new HttpAccess(HttpConfig.DEFAULT), asked::add, 1 << 10, STALL));
    private final EmbeddedChannel connection = client.channel;

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void requestsWaitUntilTheClientReadsItsAnswers() {
        client.say(REQUEST.formatted(1) + REQUEST.formatted(2));
        assertThat(asked).hasSize(1);
        assertThat(connection.config().isAutoRead()).isFalse();

        client.read(0);
        answer(0);
        assertThat(asked).hasSize(1);

        client.read(Long.MAX_VALUE);
        assertThat(asked).hasSize(2).last().extracting(HttpExchange::path).isEqualTo("/2");
        assertThat(connection.config().isAutoRead()).isTrue();
    }

    @Test
    void clientThatDoesNotReadIsDisconnected() {
        client.say(REQUEST.formatted(1));
        client.read(0);
        answer(0);
        client.pass(STALL.plusSeconds(1));
        assertThat(connection.isOpen()).as("the client may have started to read").isTrue();
        client.pass(STALL);
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void clientThatSendsHalfARequestIsDisconnected() {
        client.say("POST /1 HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n1234");
        client.pass(STALL.plusSeconds(1));
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void idleOrWaitingClientStaysConnected() {
        client.pass(STALL.plusSeconds(1)); // FirstBytes has its own, longer limit.
        client.say(REQUEST.formatted(1));
        client.pass(STALL.multipliedBy(3));
        answer(0);
        client.pass(STALL.multipliedBy(3));
        assertThat(connection.isOpen()).isTrue();
        client.say(REQUEST.formatted(2));
        assertThat(asked).hasSize(2);
    }

    @Test
    void http10AnswerOfUnknownLengthEndsWithTheConnection() {
        client.say("GET /1 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
        var _ = asked.get(0).piece(Unpooled.copiedBuffer("one", StandardCharsets.UTF_8));
        asked.get(0).end();
        connection.runPendingTasks();
        assertThat(client.heard()).doesNotContain("chunked").endsWith("\r\n\r\none");
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void clientMayAskBeforeItSendsItsBody() {
        client.say("POST /1 HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
        assertThat(client.heard()).startsWith("HTTP/1.1 100");
        client.say("{}");
        answer(0);
        assertThat(client.heard()).contains("HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 2048\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n800\r\n"})
    void clientHasTimeToReadThatItsBodyIsTooLong(String length) {
        client.say("POST /1 HTTP/1.1\r\n" + length + "x".repeat(2048) + REQUEST.formatted(2));
        assertThat(client.heard()).startsWith("HTTP/1.1 413").contains("connection: close");
        assertThat(connection.isOpen()).isTrue();
        client.pass(Duration.ofSeconds(2));
        assertThat(connection.isOpen()).isFalse();
        assertThat(asked).isEmpty();
    }

    private void answer(int at) {
        asked.get(at).send(HttpResponseStatus.OK, HttpExchange.TEXT, "");
        client.run();
    }
}
