// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinedWritesTest {
    private int flushCount;

    @ParameterizedTest
    @ValueSource(ints = {1, JoinedWrites.SMALL_BYTES_MAX + 1})
    void onlyAFlushAfterAWriteReachesTheSocket(int bytes) {
        var channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                flushCount++;
                context.flush();
            }
        }, new JoinedWrites());

        for (int round = 1; round <= 2; round++) {
            ChannelFuture written = channel.write(Unpooled.wrappedBuffer(new byte[bytes]));
            channel.flush();
            channel.flush();

            assertThat(written.isSuccess()).isTrue();
            assertThat(flushCount).isEqualTo(round);
        }
        channel.finishAndReleaseAll();
    }
}
