// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests answers that wait for a client to read them, on one HTTP/2 connection, in virtual time. */
class StalledClientsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Http2ConnectionHandler http2 = new Http2ConnectionHandlerBuilder().server(true)
            .frameListener(new Http2FrameAdapter()).build();
    private final CountedWindows windows = CountedWindows.of(http2.encoder());

    @BeforeEach
    void connect() {
        channel.freezeTime();
        channel.pipeline().addLast(new StalledClients(windows, TIMEOUT), http2);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private void timePasses() {
        channel.advanceTimeBy(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    private Http2Stream answered(int stream, boolean isWhole) throws Exception {
        return answered(stream, isWhole, 100_000);
    }

    @CanIgnoreReturnValue
    private Http2Stream answered(int stream, boolean isWhole, int bytes) throws Exception {
        Http2Stream called = http2.connection().remote().createStream(stream, isWhole);
        ChannelHandlerContext context = channel.pipeline().context(http2);
        var _ = http2.encoder().writeData(context, stream,
                Unpooled.wrappedBuffer(new byte[bytes]), 0, false, channel.newPromise());
        if (isWhole) {
            var _ = http2.encoder().writeHeaders(context, stream, new DefaultHttp2Headers(),
                    0, true, channel.newPromise());
        }
        return called;
    }

    @Test
    void slowlyReadAnswerIsNotDropped() throws Exception {
        Http2Stream slow = answered(1, true);
        for (int i = 0; i < 10; i++) {
            timePasses();
            assertThat(http2.connection().stream(1)).isNotNull();
            windows.incrementWindowSize(slow, 1);
        }

        timePasses();
        timePasses();
        assertThat(http2.connection().stream(1)).as("the client no longer extends its window")
                .isNull();
    }

    /** A client whose window holds the whole answer need not extend the window while it reads. */
    @Test
    void answerReadWithinALargeWindowIsNotDropped() throws Exception {
        SlowSocket socket = new SlowSocket();
        channel.pipeline().addFirst(socket);
        windows.incrementWindowSize(http2.connection().connectionStream(), 1 << 20);
        windows.initialWindowSize(1 << 20);
        answered(1, true, 1 << 20);
        windows.flush();
        for (int i = 0; i < 5; i++) {
            timePasses();
            assertThat(http2.connection().stream(1)).isNotNull();
            channel.pipeline().context(socket).flush();
        }

        timePasses();
        timePasses();
        assertThat(http2.connection().stream(1)).as("the client has stopped reading").isNull();
    }

    @Test
    void answerThatWaitsBehindOthersOfASlowReaderIsNotDropped() throws Exception {
        SlowSocket socket = new SlowSocket();
        channel.pipeline().addFirst(socket);
        windows.incrementWindowSize(http2.connection().connectionStream(), 1 << 30);
        for (int i = 0; i < 100; i++) {
            answered(2 * i + 1, true, 20_000);
        }
        windows.flush();
        for (int i = 0; i < 4; i++) {
            timePasses();
            channel.pipeline().context(socket).flush();
        }
        assertThat(http2.connection().numActiveStreams()).isEqualTo(100);
    }

    @Test
    void onlyTheUnreadAnswerIsDroppedAndWatchesStayOpen() throws Exception {
        Http2Stream unread = answered(1, true);
        Http2Stream watch = answered(3, false);
        Http2Stream read = answered(5, true);
        for (int i = 0; i < 3; i++) {
            timePasses();
            windows.incrementWindowSize(read, 1);
        }
        assertThat(unread.state()).isEqualTo(Http2Stream.State.CLOSED);
        assertThat(watch.state()).isEqualTo(Http2Stream.State.OPEN);
        assertThat(read.state()).isEqualTo(Http2Stream.State.HALF_CLOSED_REMOTE);
        assertThat(channel.isOpen()).isTrue();
    }

    private static void leaveUnread(EmbeddedChannel client, int bytes) {
        var _ = client.write(Unpooled.wrappedBuffer(new byte[bytes]));
        boolean _ = client.writeInbound(Unpooled.EMPTY_BUFFER);
        assertThat(client.config().isAutoRead()).isFalse();
    }

    @Test
    void readingRestartsTheTimeout() {
        EmbeddedChannel client = new EmbeddedChannel();
        client.freezeTime();
        client.pipeline().addLast(new StalledClients(windows, TIMEOUT));
        leaveUnread(client, 2 << 20);
        client.advanceTimeBy(59, TimeUnit.SECONDS);
        client.runPendingTasks();
        client.flush();
        assertThat(client.config().isAutoRead()).isTrue();

        leaveUnread(client, 3 << 20);
        client.advanceTimeBy(2, TimeUnit.SECONDS);
        client.runPendingTasks();
        assertThat(client.isOpen()).isTrue();
        client.advanceTimeBy(58, TimeUnit.SECONDS);
        client.runPendingTasks();
        assertThat(client.isOpen()).isFalse();
        client.finishAndReleaseAll();
    }

    /** Accepts data only when the test permits it. */
    private static final class SlowSocket extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext context) {}
    }
}
