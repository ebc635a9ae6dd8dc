// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;

/**
 * Refuses the streams of an HTTP/2 connection that exceed its limit or follow its last GOAWAY, and leaves its other streams alone.
 *
 * <p>This replaces Netty's own checks. Netty forgets a stream that it has refused, so the request's body, which is already on its way, ends
 * the whole connection. Belongs to the connection's loop.
 */
final class StreamLimit extends Http2FrameListenerDecorator {
    private static final AttributeKey<Integer> LAST_STREAM = AttributeKey.valueOf(StreamLimit.class,
            "last");

    private final Http2ConnectionEncoder encoder;
    private final int streamsMax;

    private StreamLimit(Http2ConnectionHandler connection, int streamsMax) {
        super(connection.decoder().frameListener());
        this.encoder = connection.encoder();
        this.streamsMax = streamsMax;
    }

    /** Limits {@code connection}. Call it after all other listeners are added, and before the first frame is read. */
    static void addTo(Http2ConnectionHandler connection, int streamsMax) {
        StreamLimit limit = new StreamLimit(connection, streamsMax);
        connection.decoder().frameListener(limit);
        limit.liftNettysLimit();
    }

    /**
     * Writes a GOAWAY that names the streams so far, and ignores all later ones (RFC 9113, 6.8). Netty's handler must not learn of this
     * frame, or the body of a later request would end the connection.
     */
    static void acceptNoMore(Http2ConnectionHandler connection, ChannelHandlerContext context) {
        int last = connection.connection().remote().lastStreamCreated();
        context.channel().attr(LAST_STREAM).set(last);
        var _ = connection.encoder().frameWriter().writeGoAway(context, last,
                Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context.newPromise());
    }

    /** Ends a stream that has just begun. The client may repeat the request (RFC 9113, 8.7). */
    static void refuse(Http2ConnectionEncoder encoder, ChannelHandlerContext context, int id) {
        Http2Stream stream = encoder.connection().stream(id);
        var _ = encoder.writeRstStream(context, id, Http2Error.REFUSED_STREAM.code(),
                context.newPromise());
        stream.close(); // Otherwise it would count until the frame is sent.
    }

    /* Netty has just applied the announced limit again. */
    @Override
    public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
        liftNettysLimit();
        super.onSettingsAckRead(context);
    }

    private void liftNettysLimit() {
        encoder.connection().remote().maxActiveStreams(Integer.MAX_VALUE);
    }

    /* Netty's decoder passes all headers to this method, also those without a priority. */
    @Override
    public void onHeadersRead(ChannelHandlerContext context, int stream, Http2Headers headers,
            int dependency, short weight, boolean isExclusive, int padding, boolean isLast)
            throws Http2Exception {
        if (context.channel().hasAttr(LAST_STREAM)
                && stream > context.channel().attr(LAST_STREAM).get()) {
            encoder.connection().stream(stream).close();
        } else if (encoder.connection().remote().numActiveStreams() > streamsMax) {
            refuse(encoder, context, stream);
        } else {
            super.onHeadersRead(context, stream, headers, dependency, weight, isExclusive, padding,
                    isLast);
        }
    }
}
