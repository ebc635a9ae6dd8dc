// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.http;

import io.grpc.ServerStreamTracer;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.grpc.GatedRegistry;
import io.jangada.server.transport.internal.calls.ConnectionErrors;
import io.jangada.server.transport.internal.calls.Services;
import io.jangada.server.transport.internal.compat.LongAnswerWriter;
import io.jangada.server.transport.internal.connections.CountedWindows;
import io.jangada.server.transport.internal.connections.FirstBytes;
import io.jangada.server.transport.internal.connections.Http2Requests;
import io.jangada.server.transport.internal.connections.Http2Server;
import io.jangada.server.transport.internal.connections.Pings;
import io.jangada.server.transport.internal.connections.StalledClients;
import io.jangada.server.transport.internal.connections.StreamLimit;
import io.jangada.server.transport.internal.connections.TlsOpening;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the protocol of a new connection from its first four bytes: HTTP/2 or HTTP/1.1. With TLS, it looks at the decrypted bytes and
 * ignores the client's ALPN. An HTTP/2 connection that arrives before the member serves gets no answer until then. So its client does not
 * count as connected, and tries another member. Immutable.
 *
 * <p>A member opens its ports with {@link #listen}. Its use as the negotiator of gRPC's own server is deprecated.
 */
public final class ClientPortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The maximum that a client may send before it receives the member's HTTP/2 settings: one flow-control window, and headers. */
    private static final int EARLY_BYTES_MAX = 128 << 10;

    /** The maximum length of a message beyond {@code --max-request-bytes} (etcd: grpcOverheadBytes). */
    private static final int OVERHEAD_BYTES = 512 << 10;
    /** The maximum length of a call's metadata (grpc-go: defaultServerMaxHeaderListSize). Netty holds several copies while it decodes them. */
    private static final int METADATA_BYTES_MAX = (int) Math.min(16 << 20,
            Runtime.getRuntime().maxMemory() / 16);
    /** The default of {@code --grpc-keepalive-min-time}. */
    private static final Duration PING_GAP_DEFAULT = Duration.ofSeconds(5);

    private final @Nullable HttpPipeline http;
    /** Puts TLS in front of the handler of the protocol. */
    private final @Nullable UnaryOperator<ChannelHandler> tls;

    private final ConnectionLimit limit;
    private final int streamsMax;
    private final Duration stallTimeout;
    private final Splicing splicing;
    private final GatedRegistry services;
    private final HeaderMemory headers;

    /** Lets a connection of gRPC's own server send long answers. */
    private interface Splicing {
        void addTo(ChannelPipeline pipeline, CountedWindows windows);
    }

    private ClientPortNegotiator(@Nullable HttpPipeline http,
            @Nullable UnaryOperator<ChannelHandler> tls,
            ConnectionLimit limit, int streamsMax, Duration stallTimeout, Splicing splicing,
            GatedRegistry services, HeaderMemory headers) {
        this.headers = headers;
        this.services = services;
        this.splicing = splicing;
        this.http = http;
        this.tls = tls;
        this.limit = limit;
        this.streamsMax = streamsMax;
        this.stallTimeout = stallTimeout;
    }

    /**
     * A port for gRPC only, without TLS.
     *
     * @param limit counts its connections
     * @param streamsMax the maximum number of open streams of a connection
     * @param stallTimeout an answer that the client does not read is ended after this time; 0 for never
     * @param services the services, once they are available
     */
    public static ClientPortNegotiator grpc(ConnectionLimit limit, int streamsMax,
            Duration stallTimeout, GatedRegistry services) {
        return new ClientPortNegotiator(null, null, limit, streamsMax, stallTimeout,
                (pipeline, windows) -> {}, services, new HeaderMemory());
    }

    /**
     * A port for gRPC only, without TLS. In gRPC's own server, it sends the long {@code answers} that the services announce.
     *
     * @deprecated call {@link #grpc(ConnectionLimit, int, Duration, GatedRegistry)} and {@link #listen}
     */
    @Deprecated
    public static ClientPortNegotiator grpc(ConnectionLimit limit, int streamsMax,
            Duration stallTimeout, LongAnswers answers, GatedRegistry services) {
        Splicing splicing = (pipeline, windows) -> LongAnswerWriter.addTo(pipeline,
                windows.encoder(), answers, windows::watch);
        return new ClientPortNegotiator(null, null, limit, streamsMax, stallTimeout, splicing,
                services, new HeaderMemory());
    }

    /**
     * The same port. Its long headers count for {@code value}, which other ports may share.
     *
     * @deprecated use {@code EtcdServer}, whose scheduler counts the long headers of all its ports
     */
    @Deprecated
    public ClientPortNegotiator withHeaders(HeaderMemory value) {
        return new ClientPortNegotiator(http, tls, limit, streamsMax, stallTimeout, splicing,
                services, value);
    }

    /** The same port, where {@code value} serves HTTP/1.1 connections. */
    public ClientPortNegotiator withHttp(HttpPipeline value) {
        return new ClientPortNegotiator(value, tls, limit, streamsMax, stallTimeout, splicing,
                services, headers);
    }

    /** The same port with TLS. */
    public ClientPortNegotiator withTls(TlsContexts value) {
        return behind(protocol -> new TlsOpening(value, protocol));
    }

    /** The same port, for connections with TLS and without. */
    public ClientPortNegotiator withOptionalTls(TlsContexts value) {
        return behind(protocol -> TlsOpening.optional(value, protocol));
    }

    private ClientPortNegotiator behind(UnaryOperator<ChannelHandler> opening) {
        return new ClientPortNegotiator(http, opening, limit, streamsMax, stallTimeout, splicing,
                services, headers);
    }

    /**
     * Opens this port at {@code address}, with the limits of {@code config}. Blocks until the port is open, so event loops must not call
     * it.
     *
     * @param tracers observe the calls
     * @throws IOException if the address cannot be bound
     */
    public HttpListener listen(EventLoopGroup loops, Class<? extends ServerChannel> type,
            SocketAddress address, ServerConfig config, ServerStreamTracer.Factory tracers)
            throws IOException {
        var served = new Services(services, tracers);
        return HttpListener.bind(loops, type, address, limit, new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                serve(channel, served, config);
            }
        });
    }

    /** Serves a connection that the caller has accepted, as {@link #listen} would. Closes it if the limit refuses it. On its loop. */
    public void accept(Channel connection, ServerConfig config,
            ServerStreamTracer.Factory tracers) {
        if (limit.admit(connection)) {
            serve(connection, new Services(services, tracers), config);
        }
    }

    private void serve(Channel channel, Services served, ServerConfig config) {
        channel.pipeline().addLast(
                opening(context -> server(channel, served, config).addTo(context.pipeline())));
    }

    private Http2Server server(Channel channel, Services served, ServerConfig config) {
        var pings = new Pings.Times(pingGapMin(channel, config.grpcKeepaliveMinTime()),
                config.grpcKeepaliveInterval(),
                config.grpcKeepaliveTimeout());
        return new Http2Server(streamsMax, METADATA_BYTES_MAX, config.limits().streamResetsMax(),
                stallTimeout, codec -> new LongHeaders(codec, headers),
                new Http2Server.Calls(served, config.maxRequestBytes() + OVERHEAD_BYTES, pings),
                http == null ? null : http.service);
    }

    /* If a TLS port also serves HTTP, etcd uses Go's HTTP server, which allows any ping (etcd: embed/serve.go). Clients rely on that, so
     * such a port enforces only a time that the operator has chosen. */
    private Duration pingGapMin(Channel channel, Duration configured) {
        boolean etcdAllowsAny = http != null && channel.pipeline().get(SslHandler.class) != null;
        return etcdAllowsAny && configured.equals(PING_GAP_DEFAULT) ? Duration.ZERO : configured;
    }

    private ChannelHandler opening(Consumer<ChannelHandlerContext> addHttp2) {
        ChannelHandler protocol = new Sniffer(addHttp2);
        return tls == null ? protocol : tls.apply(protocol);
    }

    @Override
    public AsciiString scheme() {
        return tls == null ? HttpScheme.HTTP.name() : HttpScheme.HTTPS.name();
    }

    /**
     * The handler for a new connection of gRPC's own server.
     *
     * @deprecated open the port with {@link #listen}
     */
    @Deprecated
    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
        return new Gate(opening(context -> addGrpcsHandler(context, handler)));
    }

    @Deprecated
    private void addGrpcsHandler(ChannelHandlerContext context,
            GrpcHttp2ConnectionHandler handler) {
        context.pipeline()
                .addAfter(context.name(), null,
                        InternalProtocolNegotiators.serverPlaintext().newHandler(handler))
                .addAfter(context.name(), null, new LongHeaders(handler.connection(), headers));
        CountedWindows windows = CountedWindows.of(handler.encoder());
        context.pipeline().addBefore(context.name(), null,
                new StalledClients(windows, stallTimeout));
        splicing.addTo(context.pipeline(), windows);
        if (http != null) {
            Http2Requests.addTo(handler, windows, http.service);
        }
        StreamLimit.addTo(handler, streamsMax);
    }

    /** Replaces itself by the handler of the protocol, if the connection limit allows this connection. */
    @Deprecated
    private final class Gate extends ChannelInboundHandlerAdapter {
        private final ChannelHandler protocol;

        Gate(ChannelHandler protocol) {
            this.protocol = protocol;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            if (limit.admit(context.channel())) {
                context.pipeline().replace(this, null, protocol);
            }
        }
    }

    @Override
    public void close() {}

    private final class Sniffer extends FirstBytes {
        private final Consumer<ChannelHandlerContext> addHttp2;
        private @Nullable Object negotiation;
        private @Nullable Runnable waiting;

        Sniffer(Consumer<ChannelHandlerContext> addHttp2) {
            this.addHttp2 = addHttp2;
        }

        /* gRPC's server starts its negotiation with an event. The event has to wait for the first bytes. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                negotiation = event;
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Integer.BYTES) {
                return;
            }
            HttpPipeline other = isHttp2(in) ? null : http;
            if (other != null) {
                other.addAfter(context);
                context.pipeline().remove(this); // Passes on the bytes that were read.
            } else if (services.isOpen()) {
                speakGrpc(context);
            } else if (in.readableBytes() > EARLY_BYTES_MAX) {
                close(context);
            } else if (waiting == null) {
                waiting = () -> context.executor().execute(() -> {
                    try {
                        if (!context.isRemoved()) {
                            speakGrpc(context);
                        }
                    } catch (RuntimeException | LinkageError | VirtualMachineError unexpected) {
                        ConnectionErrors.close(context, unexpected);
                    }
                });
                services.whenOpen(waiting);
            }
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            super.handlerRemoved0(context);
            if (waiting != null) {
                services.forget(waiting);
            }
        }

        private void speakGrpc(ChannelHandlerContext context) {
            addHttp2.accept(context);
            if (negotiation != null) {
                context.fireUserEventTriggered(negotiation);
            }
            context.pipeline().remove(this); // Passes on the bytes that were read.
        }
    }
}
