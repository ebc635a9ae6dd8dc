// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.transport.Http2Calls;
import io.jangada.server.internal.transport.Services;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up the HTTP/2 connections of one port: Netty's codec with its limits, and the listeners for calls and for other requests. Immutable.
 *
 * @param streamsMax the open streams of a connection
 * @param headerBytesMax of one request
 * @param resetsMax the streams that either side may reset in {@link ClientLimits#RESETS_SECONDS}; 0 for any number
 * @param stallTimeout for an answer that the client does not read; 0 for none
 * @param grpc null if the port serves no calls
 * @param http null if the port serves only calls
 */
record Http2Server(int streamsMax, int headerBytesMax, int resetsMax, Duration stallTimeout,
        @Nullable Calls grpc, @Nullable HttpPipeline http) {

    private static final Logger LOGGER = LoggerFactory.getLogger(Http2Server.class);
    /** It reopens as soon as the bytes have arrived, so that a stream that waits holds up no other. */
    private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    /** How a port serves the calls of gRPC. */
    record Calls(Services services, int messageBytesMax, HeaderMemory headers, Pings.Times pings) {}

    /** Adds the handlers at the end of {@code pipeline}, before the connection's first bytes have reached it. */
    void addTo(ChannelPipeline pipeline) {
        Http2ConnectionHandler codec = codec();
        CountedWindows windows = CountedWindows.of(codec.encoder());
        JoinedWrites writes = new JoinedWrites();
        pipeline.addLast(new StalledClients(windows, stallTimeout), writes, codec,
                new CloseOnError());
        ChannelHandlerContext context = pipeline.context(codec);
        if (grpc != null) {
            Http2Calls.addTo(context, grpc.services, grpc.messageBytesMax, windows::watch);
            pipeline.addBefore(context.name(), null,
                    new LongHeaders(codec.connection(), grpc.headers));
            Pings.addBefore(pipeline.context(writes), codec, grpc.pings);
        }
        if (http != null) {
            Http2Requests.addTo(codec, windows, http);
        }
        StreamLimit.addTo(codec, streamsMax);
        try {
            codec.decoder().flowController().incrementWindowSize(
                    codec.connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        } catch (Http2Exception impossible) {
            throw new IllegalStateException("the window of a new connection", impossible);
        }
        context.flush();
    }

    private Http2ConnectionHandler codec() {
        Http2Connection connection = new DefaultHttp2Connection(true);
        var inTurn = new UniformStreamByteDistributor(connection);
        inTurn.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
        connection.remote()
                .flowController(new DefaultHttp2RemoteFlowController(connection, inTurn));
        connection.local().flowController(new DefaultHttp2LocalFlowController(connection,
                DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        return new Http2ConnectionHandlerBuilder().connection(connection)
                .frameListener(new Http2FrameAdapter())
                .initialSettings(new Http2Settings().maxConcurrentStreams(streamsMax)
                        .maxHeaderListSize(headerBytesMax)
                        .initialWindowSize(Http2Calls.STREAM_WINDOW_BYTES))
                .decoderEnforceMaxRstFramesPerWindow(resetsMax, ClientLimits.RESETS_SECONDS)
                .encoderEnforceMaxRstFramesPerWindow(resetsMax, ClientLimits.RESETS_SECONDS)
                .flushPreface(false).gracefulShutdownTimeoutMillis(0).build();
    }

    /** Netty would log each broken connection with a stack trace. */
    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOGGER.debug("connection failed from={}", context.channel().remoteAddress(), cause);
            var ignored = context.pipeline().firstContext().close();
        }
    }
}
