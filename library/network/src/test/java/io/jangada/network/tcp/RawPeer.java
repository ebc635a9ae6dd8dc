// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.codec.MessageCodec;
import io.jangada.raft.model.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The other end of a connection. It writes raw bytes, so tests can make it violate the protocol.
 */
final class RawPeer implements AutoCloseable {

    /**
     * A frame that came.
     *
     * @param text its body, read as UTF-8
     */
    record Received(FrameKind kind, String text) {}

    /** Ends a test that hangs. */
    private static final int SILENCE_MILLIS_MAX = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private @Nullable RawPeer entries;

    private RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(SILENCE_MILLIS_MAX);
        this.in = new DataInputStream(socket.getInputStream());
    }

    static RawPeer connect(HostPort address) throws IOException {
        return new RawPeer(new Socket(address.host(), address.port()));
    }

    static RawPeer accept(ServerSocket server) throws IOException {
        return new RawPeer(server.accept());
    }

    /** Sends {@code hello}, and expects the member to accept it. */
    RawPeer handshake(Hello hello) throws IOException {
        send(FrameKind.HELLO, hello.encoded());
        Received answer = receive();
        if (answer.kind() != FrameKind.WELCOME) {
            throw new IOException(answer.toString());
        }
        return this;
    }

    /** Accepts the handshake of the member that has connected. */
    RawPeer welcome(long member) throws IOException {
        return welcome(member, Compression.NONE);
    }

    RawPeer welcome(long member, Compression compression) throws IOException {
        receive();
        send(FrameKind.WELCOME,
                ByteBuffer.allocate(12).putLong(member)
                        .putInt(compression.bit() | Hello.ACCEPTS_ENTRIES).flip());
        return this;
    }

    /** Welcomes this connection for messages, and then the one for {@link #entries} at {@code server}. Both close together. */
    RawPeer link(ServerSocket server, long member) throws IOException {
        welcome(member);
        entries = accept(server).welcome(member);
        return this;
    }

    RawPeer entries() {
        return Objects.requireNonNull(entries);
    }

    /** The address of the member's end. */
    SocketAddress remote() {
        return socket.getRemoteSocketAddress();
    }

    void send(FrameKind kind, ByteBuffer body) throws IOException {
        send(bytes(kind, body));
    }

    void send(Message message) throws IOException {
        send(FrameKind.MESSAGE, encoded(message));
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    static ByteBuffer encoded(Message message) {
        ByteBuffer bytes = ByteBuffer.allocate((int) MessageCodec.encodedBytes(message));
        MessageCodec.encode(message, bytes);
        return bytes.flip();
    }

    /** A frame of group 1. */
    static byte[] bytes(FrameKind kind, ByteBuffer body) {
        ByteBuf frame = Frame.of(UnpooledByteBufAllocator.DEFAULT, kind, 1, body);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes).release();
        return bytes;
    }

    Received receive() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        ByteBuffer body = ByteBuffer.wrap(frame);
        body.position(Frame.HEAD_BYTES);
        try {
            return new Received(FrameKind.of(frame[Frame.CRC_BYTES + 1]),
                    StandardCharsets.UTF_8.decode(body).toString());
        } catch (ProtocolException e) {
            throw new IOException(e);
        }
    }

    /** Receives and discards {@code count} bytes. */
    void skip(long count) throws IOException {
        in.skipNBytes(count);
    }

    /** Receives a frame, and returns its length. */
    int receiveBytes() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame.length;
    }

    /** Waits until the other end closes, and discards all bytes until then. */
    boolean isClosedByOther() {
        try {
            int next;
            do {
                next = in.read();
            } while (next >= 0);
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
        if (entries != null) {
            entries.close();
        }
    }
}
