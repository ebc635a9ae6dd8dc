// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Stream;
import org.junit.jupiter.api.Test;

class LongHeadersTest {
    private static final int PREFACE_BYTES = 24;
    private static final int FRAME_BYTES = 1_000;

    private final HeaderMemory memory = new HeaderMemory(2 * FRAME_BYTES);
    private final Http2Connection connection = new DefaultHttp2Connection(true);
    private final EmbeddedChannel channel = new EmbeddedChannel(
            new LongHeaders(connection, memory));

    private static ByteBuf frame(byte type, int flags, int stream) {
        return Unpooled.buffer().writeMedium(FRAME_BYTES).writeByte(type).writeByte(flags)
                .writeInt(stream).writeZero(FRAME_BYTES);
    }

    /** Sends the bytes one by one, because a frame may arrive in any pieces. */
    private void say(ByteBuf bytes) {
        while (bytes.isReadable() && channel.isOpen()) {
            boolean _ = channel.writeInbound(bytes.readRetainedSlice(1));
        }
        bytes.release();
    }

    @Test
    void headersInSeveralFramesAreCountedUntilTheirCallEnds() throws Exception {
        say(Unpooled.buffer().writeZero(PREFACE_BYTES));
        say(frame(Http2FrameTypes.HEADERS, 4, 1));
        say(frame(Http2FrameTypes.DATA, 0, 1));
        assertThat(memory.takenBytes()).isZero();

        Http2Stream stream = connection.remote().createStream(3, false);
        say(frame(Http2FrameTypes.HEADERS, 0, 3));
        say(frame(Http2FrameTypes.CONTINUATION, 4, 3));
        assertThat(memory.takenBytes()).isEqualTo(2 * FRAME_BYTES);
        stream.close();
        assertThat(memory.takenBytes()).isZero();
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void headersOfARefusedCallAreReleased() {
        say(Unpooled.buffer().writeZero(PREFACE_BYTES));
        say(frame(Http2FrameTypes.HEADERS, 0, 5));
        assertThat(memory.takenBytes()).isEqualTo(FRAME_BYTES);
        say(frame(Http2FrameTypes.CONTINUATION, 4, 5));
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void longHeadersCannotFillASmallHeap() {
        assertThat(HeaderMemory.bytesMax(48 << 20)).isEqualTo(16 << 20);
        assertThat(HeaderMemory.bytesMax(128 << 20)).isEqualTo(32 << 20);
        assertThat(HeaderMemory.bytesMax(1024 << 20)).isEqualTo(64 << 20);
    }

    @Test
    void connectionWithTooManyLongHeadersIsClosed() {
        say(Unpooled.buffer().writeZero(PREFACE_BYTES));
        for (int i = 0; i < 3; i++) {
            say(frame(i == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION, 0, 1));
        }
        assertThat(channel.isOpen()).isFalse();
        assertThat(memory.takenBytes()).isZero();
    }
}
