// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/** The member's side of an HTTP connection, in virtual time. The test is the client, and decides when it reads. */
final class HttpConnection implements AutoCloseable {
    private static final int READ_BYTES = 8 << 10;

    final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteBuf unsent = Unpooled.buffer();
    private final Queue<Write> unread = new ArrayDeque<>();
    private final StringBuilder heard = new StringBuilder();
    private long readBytesLeft = Long.MAX_VALUE;
    private boolean isReadAsked;

    private record Write(String bytes, ChannelPromise taken) {}

    HttpConnection(HttpPipeline http) {
        channel.freezeTime();
        channel.pipeline().addLast(new Wire(), http.alone());
    }

    /** Sends a byte for each character, as far as the member reads. */
    void say(String bytes) {
        unsent.writeCharSequence(bytes, StandardCharsets.ISO_8859_1);
        run();
    }

    /** The bytes that flow control keeps at the client. */
    int unsentBytes() {
        return unsent.readableBytes();
    }

    /** Reads about {@code bytes} more, and then freezes. */
    void read(long bytes) {
        readBytesLeft = bytes;
        run();
    }

    /** All that the client has read, with a character for each byte. */
    String heard() {
        run();
        return heard.toString();
    }

    void pass(Duration time) {
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        run();
    }

    /** Runs until both sides wait. */
    void run() {
        do {
            channel.runPendingTasks();
            channel.advanceTimeBy(1, TimeUnit.NANOSECONDS);
        } while (maybeRead() || maybeSend() || channel.hasPendingTasks());
    }

    private boolean maybeRead() {
        if (!channel.isOpen() || readBytesLeft <= 0 || unread.isEmpty()) {
            return false;
        }
        Write next = unread.remove();
        readBytesLeft -= next.bytes.length();
        heard.append(next.bytes);
        next.taken.trySuccess();
        return true;
    }

    private boolean maybeSend() {
        if (!channel.isOpen() || !unsent.isReadable()
                || !(isReadAsked || channel.config().isAutoRead())) {
            return false;
        }
        isReadAsked = false;
        channel.writeInbound(unsent.readBytes(Math.min(READ_BYTES, unsent.readableBytes())));
        return true;
    }

    @Override
    public void close() {
        if (channel.isOpen()) {
            var _ = channel.pipeline().firstContext().close();
        }
        channel.finishAndReleaseAll();
    }

    private final class Wire extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext context) {
            isReadAsked = !channel.config().isAutoRead();
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            unread.add(
                    new Write(((ByteBuf) message).toString(StandardCharsets.ISO_8859_1), promise));
            ReferenceCountUtil.release(message);
        }
    }
}
