// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstBytesTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyASilentConnectionIsClosed(boolean speaks) {
        EmbeddedChannel channel = new EmbeddedChannel(new FirstBytes() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                context.pipeline().remove(this);
            }
        });
        if (speaks) {
            channel.writeInbound(Unpooled.copyInt(1));
        }
        channel.advanceTimeBy(FirstBytes.OPENING_SECONDS_MAX, TimeUnit.SECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isEqualTo(speaks);
        channel.finishAndReleaseAll();
    }
}
