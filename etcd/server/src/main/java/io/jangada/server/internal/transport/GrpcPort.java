// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.grpc.ServerStreamTracer;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.calls.ConnectionErrors;
import io.jangada.server.internal.transport.calls.Services;
import io.jangada.server.internal.transport.connections.FirstBytes;
import io.jangada.server.internal.transport.connections.Http2Server;
import io.jangada.server.internal.transport.connections.Pings;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A port for gRPC clients, which may also serve plain HTTP. It recognizes the protocol of a new connection from the first four bytes:
 * HTTP/2 or HTTP/1.1. With TLS, it looks at the decrypted bytes and ignores the client's ALPN. An HTTP/2 connection that arrives before the
 * member serves gets no answer until then. So its client does not count as connected, and tries another member. Immutable.
 */
public final class GrpcPort {
    /** The maximum that a client may send before it receives the member's HTTP/2 settings: one flow-control window, and headers. */
    private static final int EARLY_BYTES_MAX = 128 << 10;

    /** The maximum length of a message beyond {@code --max-request-bytes} (etcd: grpcOverheadBytes). */
    private static final int OVERHEAD_BYTES = 512 << 10;
    /** The maximum length of a call's metadata (grpc-go: defaultServerMaxHeaderListSize). Netty holds several copies while it decodes them. */
    private static final int METADATA_BYTES_MAX = (int) Math.min(16 << 20,
            Runtime.getRuntime().maxMemory() / 16);
    /** The default of {@code --grpc-keepalive-min-time}. */
    private static final Duration PING_GAP_DEFAULT = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final ConnectionLimit limit;
    private final GatedRegistry registry;
    private final Services services;
    private final @Nullable HttpPipeline http;
    private final UnaryOperator<ChannelHandler> tls;
    private final HeaderMemory headers = new HeaderMemory();

    /**
     * A port with the limits of {@code config}.
     *
     * @param limit counts its connections
     * @param registry has the services, once they are available
     * @param tracers observe the calls
     * @param http serves all requests that are not gRPC calls; null for a port that serves only gRPC
     * @param tls puts TLS in front of the handler of the protocol; the identity for a port without TLS
     */
    public GrpcPort(ServerConfig config, ConnectionLimit limit, GatedRegistry registry,
            ServerStreamTracer.Factory tracers, @Nullable HttpPipeline http,
            UnaryOperator<ChannelHandler> tls) {
        this.config = config;
        this.limit = limit;
        this.registry = registry;
        this.services = new Services(registry, tracers);
        this.http = http;
        this.tls = tls;
    }

    /**
     * Opens this port at {@code address}. Blocks until the port is open, so event loops must not call it.
     *
     * @throws IOException if the address cannot be bound
     */
    public HttpListener listen(EventLoopGroup loops, Class<? extends ServerChannel> type,
            SocketAddress address) throws IOException {
        return HttpListener.bind(loops, type, address, limit, new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                serve(channel);
            }
        });
    }

    /** Serves a connection that the caller has accepted, as {@link #listen} would. Closes it if the limit refuses it. On its loop. */
    public void accept(Channel connection) {
        if (limit.admit(connection)) {
            serve(connection);
        }
    }

    private void serve(Channel channel) {
        channel.pipeline().addLast(tls.apply(new Sniffer()));
    }

    private Http2Server server(Channel channel) {
        var pings = new Pings.Times(pingGapMin(channel, config.grpcKeepaliveMinTime()),
                config.grpcKeepaliveInterval(), config.grpcKeepaliveTimeout());
        return new Http2Server(config.maxConcurrentStreams(), METADATA_BYTES_MAX,
                config.limits().streamResetsMax(), config.limits().stallTimeout(),
                codec -> new LongHeaders(codec, headers),
                new Http2Server.Calls(services, config.maxRequestBytes() + OVERHEAD_BYTES, pings),
                http == null ? null : http.service);
    }

    /* If a TLS port also serves HTTP, etcd uses Go's HTTP server, which allows any ping (etcd: embed/serve.go). Clients rely on that, so
     * such a port enforces only a time that the operator has chosen. */
    private Duration pingGapMin(Channel channel, Duration configured) {
        boolean etcdAllowsAny = http != null && channel.pipeline().get(SslHandler.class) != null;
        return etcdAllowsAny && configured.equals(PING_GAP_DEFAULT) ? Duration.ZERO : configured;
    }

    private final class Sniffer extends FirstBytes {
        private @Nullable Runnable waiting;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Integer.BYTES) {
                return;
            }
            HttpPipeline other = isHttp2(in) ? null : http;
            if (other != null) {
                other.addAfter(context);
                context.pipeline().remove(this); // Passes on the bytes that were read.
            } else if (registry.isOpen()) {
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
                registry.whenOpen(waiting);
            }
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            super.handlerRemoved0(context);
            if (waiting != null) {
                registry.forget(waiting);
            }
        }

        private void speakGrpc(ChannelHandlerContext context) {
            server(context.channel()).addTo(context.pipeline());
            context.pipeline().remove(this); // Passes on the bytes that were read.
        }
    }
}
