// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A connection for a few short calls that succeed. It loads neither gRPC nor Netty, which take most of a probe's time. It
 * decodes no headers, so it cannot tell why a call has failed. Its calls fit into the first windows of HTTP/2 (RFC 9113). Blocks; for one
 * thread.
 */
final class SmallConnection implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int GO_AWAY = 7;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int FRAME_BYTES_MAX = 16 << 10;
    /** HPACK writes a length from this one on in several bytes (RFC 7541, 5.1). */
    private static final int LONG_TEXT_BYTES = 127;
    private static final int PREFIX_BYTES = 5;

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final URI address;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final @Nullable SSLContext context;
    private final int silenceMillisMax;
    private @Nullable SmallTls tls;
    private int stream = -1;

    /** Connects at its first call; with TLS unless {@code context} is null. */
    SmallConnection(URI address, @Nullable SSLContext context, int silenceMillisMax) {
        this.context = context;
        this.silenceMillisMax = silenceMillisMax;
        this.address = address;
        unsent.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        frame(SETTINGS, 0, 0, new byte[0]);
    }

    /**
     * Returns the encoded answer.
     *
     * @throws IOException if there is none, for any reason
     */
    byte[] call(String path, byte[] request) throws IOException {
        if (!socket.isConnected()) {
            connect();
        }
        stream += 2;
        frame(HEADERS, END_HEADERS, stream,
                literals(":method", "POST", ":scheme", tls == null ? "http" : "https", ":path",
                        path, ":authority",
                        address.getRawAuthority(),
                        "content-type", "application/grpc", "te", "trailers"));
        frame(DATA, END_STREAM, stream, ByteBuffer.allocate(PREFIX_BYTES + request.length)
                .put((byte) 0).putInt(request.length).put(request).array());
        if (tls == null) {
            unsent.writeTo(socket.getOutputStream());
        } else {
            tls.write(unsent.toByteArray());
        }
        unsent.reset();
        byte[] body = body(new DataInputStream(tls == null ? socket.getInputStream() : tls));
        if (body.length < PREFIX_BYTES || body[0] != 0
                || ByteBuffer.wrap(body).getInt(1) != body.length - PREFIX_BYTES) {
            throw new IOException(
                    "the server's gRPC response is missing, compressed or malformed; retrying the health check"
                            + " with the regular gRPC client");
        }
        return Arrays.copyOfRange(body, PREFIX_BYTES, body.length);
    }

    private void connect() throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(silenceMillisMax);
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()),
                silenceMillisMax);
        if (context != null) {
            String host = address.getHost().replace("[", "").replace("]", "");
            tls = new SmallTls(socket, context.createSSLEngine(host, address.getPort()));
        }
    }

    private byte[] body(DataInputStream in) throws IOException {
        var body = new ByteArrayOutputStream();
        while (true) {
            int length = in.readUnsignedShort() << Byte.SIZE | in.readUnsignedByte();
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            boolean isOfCall = in.readInt() == stream;
            if (body.size() + length > FRAME_BYTES_MAX || type == GO_AWAY
                    || (isOfCall && type == RESET)) {
                throw new IOException(
                        "the server sent an unexpected or oversized HTTP/2 frame of type "
                                + type
                                + "; retrying the health check with the regular gRPC client");
            }
            byte[] payload = in.readNBytes(length);
            if (type == SETTINGS && flags != ACK) {
                frame(SETTINGS, ACK, 0, new byte[0]);
            } else if (isOfCall && type == DATA) {
                body.writeBytes(payload);
            } else if (isOfCall && type == HEADERS && (flags & END_STREAM) != 0) {
                return body.toByteArray();
            }
        }
    }

    private void frame(int type, int flags, int of, byte[] payload) {
        unsent.writeBytes(ByteBuffer.allocate(2 * Integer.BYTES + 1)
                .putInt(payload.length << Byte.SIZE | type).put((byte) flags).putInt(of).array());
        unsent.writeBytes(payload);
    }

    /** Names and values in turn, as fields without an index (RFC 7541, 6.2.2). */
    private static byte[] literals(String... texts) throws IOException {
        var block = new ByteArrayOutputStream();
        for (int i = 0; i < texts.length; i++) {
            byte[] text = texts[i].getBytes(StandardCharsets.US_ASCII);
            if (text.length >= LONG_TEXT_BYTES) {
                throw new IOException("an HTTP/2 request header has " + text.length
                        + " bytes, must have fewer than " + LONG_TEXT_BYTES);
            }
            if (i % 2 == 0) {
                block.write(0);
            }
            block.write(text.length);
            block.writeBytes(text);
        }
        return block.toByteArray();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
