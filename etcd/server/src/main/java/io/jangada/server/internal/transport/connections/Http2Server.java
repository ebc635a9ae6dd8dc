// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.connections;

import io.jangada.server.config.ClientLimits;
import io.jangada.server.internal.transport.calls.Http2Calls;
import io.jangada.server.internal.transport.calls.Services;
import io.jangada.server.internal.transport.exchange.HttpService;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Settings;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sets up the HTTP/2 connections of one port: Netty's codec with its limits, and the listeners for calls and for other requests. Immutable.
 *
 * @param streamsMax the open streams of a connection
 * @param headerBytesMax of one request
 * @param resetsMax the streams that either side may reset in {@link ClientLimits#RESETS_SECONDS}; 0 for any number
 * @param stallTimeout for an answer that the client does not read; 0 for none
 * @param longHeaders creates the handler that counts the memory of long headers
 * @param grpc null if the port serves no calls
 * @param http null if the port serves only calls
 */
public record Http2Server(int streamsMax, int headerBytesMax, int resetsMax, Duration stallTimeout,
        Function<Http2Connection, ChannelHandler> longHeaders, @Nullable Calls grpc,
        @Nullable HttpService http) {

    /** It reopens as soon as the bytes have arrived, so that a stream that waits holds up no other. */
    private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

    /** How a port serves the calls of gRPC. */
    public record Calls(Services services, int messageBytesMax, Pings.Times pings) {}

    /** Adds the handlers at the end of {@code pipeline}, before the connection's first bytes have reached it. */
    public void addTo(ChannelPipeline pipeline) {
        Http2ConnectionHandler codec = Http2Codec
                .of(new Http2Settings().maxConcurrentStreams(streamsMax)
                        .maxHeaderListSize(headerBytesMax)
                        .initialWindowSize(Http2Calls.STREAM_WINDOW_BYTES), resetsMax);
        CountedWindows windows = CountedWindows.of(codec.encoder());
        JoinedWrites writes = new JoinedWrites();
        pipeline.addLast(new StalledClients(windows, stallTimeout), writes, codec);
        ChannelHandlerContext context = pipeline.context(codec);
        pipeline.addBefore(context.name(), null, longHeaders.apply(codec.connection()));
        if (grpc != null) {
            Http2Calls.addTo(context, grpc.services, grpc.messageBytesMax, windows::watch);
            Pings.addBefore(pipeline.context(writes), codec, grpc.pings);
        }
        if (http != null) {
            Http2Requests.addTo(codec, windows, http);
        }
        HeaderRules.addTo(codec);
        StreamLimit.addTo(codec, streamsMax);
        try {
            codec.decoder().flowController().incrementWindowSize(
                    codec.connection().connectionStream(), CONNECTION_WINDOW_BYTES);
        } catch (Http2Exception impossible) {
            throw new IllegalStateException(
                    "internal error: failed to set the flow control window of a new"
                            + " HTTP/2 connection; please report this bug",
                    impossible);
        }
        context.flush();
    }
}
