// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LongMessagesTest {
    @Tag("slow")
    @Test
    void onlySomeConnectionsMayHoldALongHandshakeMessage(@TempDir Path directory)
            throws Exception {
        TlsContexts port = TlsContexts.open(
                new TestAuthority(directory, "ca").mutual("member", "127.0.0.1"), Runnable::run,
                InstantSource.system());
        List<EmbeddedChannel> holding = Stream.generate(() -> sendLongHello(port))
                .limit(LongMessages.CONNECTIONS_MAX).toList();

        assertThatThrownBy(() -> sendLongHello(port))
                .hasMessageContaining("32 other connections are sending long");
        assertThat(Handshakes.between(port, port).handshakeFuture().isSuccess()).isTrue();
        assertThat(holding).allMatch(EmbeddedChannel::isOpen);

        var _ = holding.getFirst().close();
        holding.getFirst().runPendingTasks();
        assertThat(sendLongHello(port).isOpen()).isTrue();
    }

    @Tag("slow")
    @Test
    void requestBehindTheHandshakeNeedsNoPermit(@TempDir Path directory) throws Exception {
        Queue<Runnable> background = new ArrayDeque<>();
        TlsContexts port = TlsContexts.open(
                new TestAuthority(directory, "ca").mutual("member", "127.0.0.1"), background::add,
                InstantSource.system());
        List<EmbeddedChannel> holding = Stream.generate(() -> sendLongHello(port))
                .limit(LongMessages.CONNECTIONS_MAX).toList();
        EmbeddedChannel server = new Handshakes.Remote();
        server.pipeline().addLast(port.accept(port.latest(), server));
        EmbeddedChannel client = new EmbeddedChannel(
                port.latest().dialer().newHandler(ByteBufAllocator.DEFAULT, "127.0.0.1", 1));

        var _ = client.writeAndFlush(Unpooled.wrappedBuffer(new byte[50_000]));
        for (int flight = 0; flight < 10; flight++) {
            carry(client, server);
            while (!background.isEmpty()) {
                background.remove().run();
            }
            carry(server, client);
        }

        assertThat(server.inboundMessages().stream()
                .mapToInt(data -> ((ByteBuf) data).readableBytes()).sum()).isEqualTo(50_000);
        assertThat(holding).allMatch(EmbeddedChannel::isOpen);
        server.finishAndReleaseAll();
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    @Test
    void applicationDataReturnsThePermit() {
        Semaphore permits = new Semaphore(1);
        LongMessages connection = new LongMessages(permits);
        EmbeddedChannel channel = new EmbeddedChannel(connection);
        connection.arrived(100_000);
        assertThat(connection.mayContinue(0)).isTrue();
        assertThat(permits.availablePermits()).isZero();

        channel.writeInbound("a request");

        assertThat(connection.mayContinue(0)).isTrue();
        assertThat(permits.availablePermits()).isOne();
    }

    /* An unfinished ClientHello. With the heads of its records, it is long although this JVM has the JDK's default limit. */
    private static EmbeddedChannel sendLongHello(TlsContexts port) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline().addLast(port.accept(port.latest(), channel));
        ByteBuf records = record(Unpooled.buffer(), 4).writeByte(1).writeMedium(32_768);
        for (int i = 0; i < 127; i++) {
            record(records, 256).writeZero(256);
        }
        channel.writeInbound(records);
        return channel;
    }

    private static ByteBuf record(ByteBuf out, int bytes) {
        return out.writeByte(22).writeShort(0x0303).writeShort(bytes);
    }
}
