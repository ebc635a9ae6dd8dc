// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelOption;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SocketTypesTest {
    private static final int HEARTBEAT_BYTES = 82;
    private static final int INTRODUCTION_BYTES = 250;

    static Stream<Map<ChannelOption<?>, Object>> options() {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var types = new SocketTypes(false);
        return Stream.of(types.connecting(address).config().options(),
                types.listening(address).config().childOptions());
    }

    @ParameterizedTest
    @MethodSource("options")
    void oneReadTakesAnIntroductionAfterManyHeartbeats(Map<ChannelOption<?>, Object> options) {
        var buffers = (MaxMessagesRecvByteBufAllocator) Objects
                .requireNonNull(options.get(ChannelOption.RECVBUF_ALLOCATOR));
        var reads = buffers.newHandle();

        for (int i = 0; i < 100; i++) {
            reads.reset(new EmbeddedChannel().config());
            reads.attemptedBytesRead(reads.guess());
            reads.lastBytesRead(HEARTBEAT_BYTES);
            reads.readComplete();
        }

        assertThat(reads.guess()).isGreaterThan(HEARTBEAT_BYTES + INTRODUCTION_BYTES);
        assertThat(buffers.maxMessagesPerRead()).isEqualTo(16);
    }
}
