// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;

/** Netty's HTTP/2 codec with the member's limits. It logs the errors that Netty only sends to the client. Belongs to the connection's loop. */
final class Http2Codec extends Http2ConnectionHandler {
    private Http2Codec(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder,
            Http2Settings settings) {
        super(decoder, encoder, settings, /* decoupleCloseAndGoAway= */ false,
                /* flushPreface= */ false);
    }

    /** A codec that announces {@code settings}. For {@code resetsMax}, see {@link Http2Server}. */
    static Http2Codec of(Http2Settings settings, int resetsMax) {
        return new Builder().codec(settings, resetsMax);
    }

    @Override
    public void onError(ChannelHandlerContext context, boolean isOutbound, Throwable cause) {
        boolean isClientsFault = cause instanceof Http2Exception known
                && known.error() != Http2Error.INTERNAL_ERROR
                && !(cause.getCause() instanceof Error);
        if (!isClientsFault) {
            ConnectionErrors.log(context.channel(), cause);
        }
        super.onError(context, isOutbound, cause);
    }

    /* Frames may cross the reset of their stream (RFC 9113, 5.1). Netty would answer each with another reset, which names an error. */
    @Override
    protected void onStreamError(ChannelHandlerContext context, boolean isOutbound, Throwable cause,
            Http2Exception.StreamException error) {
        if (error.error() != Http2Error.STREAM_CLOSED
                || connection().stream(error.streamId()) != null) {
            super.onStreamError(context, isOutbound, cause, error);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) {
            onError(context, false, cause);
        } else {
            ConnectionErrors.close(context.pipeline().firstContext(), cause); // From there, no handler can delay the close.
        }
    }

    private static final class Builder
            extends
                AbstractHttp2ConnectionHandlerBuilder<Http2Codec, Builder> {
        Http2Codec codec(Http2Settings settings, int resetsMax) {
            connection(newConnection());
            frameListener(new Http2FrameAdapter());
            initialSettings(settings);
            validateHeaders(false); // See HeaderRules.
            gracefulShutdownTimeoutMillis(0);
            decoderEnforceMaxRstFramesPerWindow(resetsMax, ClientLimits.RESETS_SECONDS);
            limitOwnResets(resetsMax);
            return build();
        }

        private static Http2Connection newConnection() {
            Http2Connection connection = new DefaultHttp2Connection(true);
            var inTurn = new UniformStreamByteDistributor(connection);
            inTurn.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
            connection.remote()
                    .flowController(new DefaultHttp2RemoteFlowController(connection, inTurn));
            connection.local().flowController(new DefaultHttp2LocalFlowController(connection,
                    DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
            return connection;
        }

        private void limitOwnResets(int resetsMax) {
            try {
                encoderEnforceMaxRstFramesPerWindow(resetsMax, ClientLimits.RESETS_SECONDS);
            } catch (NoSuchMethodError _) {
                // The test kit runs with the application's Netty, and that of Spring Boot 3.5.0 has no such limit.
            }
        }

        @Override
        protected Http2Codec build(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder,
                Http2Settings settings) {
            return new Http2Codec(decoder, encoder, settings);
        }
    }
}
