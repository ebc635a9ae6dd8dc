// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.ClientMessage;
import io.jangada.client.internal.Frames;
import io.jangada.network.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;

/** Sends single messages or bytes to a service, and waits for its messages. */
final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final EmbeddedChannel codec = new EmbeddedChannel();

    RawClient(HostPort address) throws IOException {
        this(new Socket(address.host(), address.port()));
    }

    /** With an accepted socket, a test plays the host. */
    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        Frames.addTo(codec.pipeline(), Frames.MESSAGE_BYTES_MAX);
    }

    RawClient greet() throws IOException {
        assertThat(send(new ClientMessage.Hello(1, 9, TestHosts.CLUSTER)).next())
                .containsInstanceOf(ClientMessage.Welcome.class);
        return this;
    }

    byte[] encode(ClientMessage message) {
        codec.writeOutbound(message);
        codec.runPendingTasks();
        ByteBuf frame = Unpooled.wrappedBuffer(codec.<ByteBuf>readOutbound(),
                codec.<ByteBuf>readOutbound());
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        return bytes;
    }

    RawClient send(ClientMessage message) throws IOException {
        return send(encode(message));
    }

    RawClient send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** The next message; empty if the host has closed the connection. */
    Optional<ClientMessage> next() throws IOException {
        while (codec.inboundMessages().isEmpty()) {
            byte[] buffer = new byte[64 << 10];
            int count = socket.getInputStream().read(buffer);
            if (count < 0) {
                return Optional.empty();
            }
            codec.writeInbound(Unpooled.wrappedBuffer(buffer, 0, count));
        }
        return Optional.of(codec.readInbound());
    }

    ClientMessage.Reply reply() throws IOException {
        return next().orElseThrow() instanceof ClientMessage.Reply reply ? reply : reply();
    }

    @Override
    public void close() throws IOException {
        codec.finishAndReleaseAll();
        socket.close();
    }
}
