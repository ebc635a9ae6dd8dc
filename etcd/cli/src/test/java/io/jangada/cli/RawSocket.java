// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.harness.Polling;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.ByteBuffer;

/** A connection that sends what a client library would refuse to send. If the member closes it, that is a result. For one thread. */
final class RawSocket implements AutoCloseable {
    static final String CLOSED = "closed";
    private static final int FRAME_BYTES_MAX = 16 << 10;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    private final Socket socket;
    private final DataInputStream in;
    private int stream = -1;

    RawSocket(MemberProcess member) throws IOException {
        URI url = URI.create("http://" + member.clientEndpoint());
        socket = new Socket(url.getHost(), url.getPort());
        socket.setSoTimeout((int) Polling.PATIENCE.toMillis());
        in = new DataInputStream(socket.getInputStream());
    }

    /** Sends {@code text}, and returns the status code of the HTTP/1.1 response, or {@link #CLOSED}. */
    String http(String text) throws IOException {
        send(text.getBytes(ISO_8859_1));
        try {
            String start = new String(in.readNBytes("HTTP/1.1 200".length()), ISO_8859_1);
            return start.isEmpty() ? CLOSED : start.substring("HTTP/1.1 ".length());
        } catch (SocketException _) {
            return CLOSED;
        }
    }

    RawSocket beginHttp2() throws IOException {
        send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        await(Http2FrameTypes.SETTINGS, 1);
        frame(Http2FrameTypes.SETTINGS, ACK, 0, new byte[0]);
        return this;
    }

    /** Opens a watch stream with {@code metadataBytes} of metadata. */
    void openWatch(int metadataBytes) throws Http2Exception {
        stream += 2;
        ByteBuf block = Unpooled.buffer();
        try (var encoder = new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.ALWAYS_SENSITIVE,
                true)) {
            encoder.encodeHeaders(stream, new DefaultHttp2Headers().method("POST").scheme("http")
                    .path("/etcdserverpb.Watch/Watch").set("content-type", "application/grpc")
                    .set("long", "~".repeat(metadataBytes)), block);
        }
        for (byte type = Http2FrameTypes.HEADERS; block
                .isReadable(); type = Http2FrameTypes.CONTINUATION) {
            byte[] part = ByteBufUtil
                    .getBytes(block.readSlice(Math.min(FRAME_BYTES_MAX, block.readableBytes())));
            frame(type, block.isReadable() ? 0 : END_HEADERS, stream, part);
        }
    }

    /** Cancels the last stream. */
    void cancel() {
        frame(Http2FrameTypes.RST_STREAM, 0, stream, new byte[]{0, 0, 0, 8});
    }

    /** Sends {@code count} pings, and returns whether the member answers them all before it closes the connection. */
    boolean ping(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            frame(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]);
        }
        return await(Http2FrameTypes.PING, count);
    }

    /** Returns whether {@code count} frames of {@code type} arrive before the member closes the connection. */
    boolean await(byte type, int count) throws IOException {
        try {
            for (int left = count; left > 0;) {
                int lengthAndType = in.readInt();
                in.skipNBytes(1L + Integer.BYTES + (lengthAndType >>> Byte.SIZE));
                left -= (byte) lengthAndType == type ? 1 : 0;
            }
            return true;
        } catch (EOFException | SocketException _) {
            return false;
        }
    }

    private void frame(byte type, int flags, int streamId, byte[] payload) {
        send(ByteBuffer.allocate(9 + payload.length).putInt(payload.length << Byte.SIZE | type)
                .put((byte) flags).putInt(streamId).put(payload).array());
    }

    private void send(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException _) {
            // The member has closed the connection, as the next read shows.
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
