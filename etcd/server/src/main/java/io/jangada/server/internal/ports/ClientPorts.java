// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.grpc.ServerStreamTracer;
import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.ConnectionLimit;
import io.jangada.server.internal.transport.GrpcPort;
import io.jangada.server.internal.transport.HttpListener;
import io.jangada.server.internal.transport.HttpPipeline;
import io.jangada.server.internal.transport.HttpSite;
import io.jangada.server.internal.transport.calls.ClientChannels;
import io.jangada.server.internal.transport.connections.TlsOpening;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports for clients: gRPC ports, which also serve HTTP unless {@code --listen-client-http-urls} is set, and HTTP ports. They accept
 * connections as soon as they are open; the registry decides what is served by then. One thread opens and closes them.
 */
public final class ClientPorts implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClientPorts.class);

    private final ServerConfig config;
    private final GatedRegistry registry;
    private final ServerStreamTracer.Factory metrics;
    private final HttpSite site;
    private final @Nullable TlsContexts tls;
    private final List<HttpListener> servers = new ArrayList<>();
    private final List<Listening> listening = new ArrayList<>();
    private final List<HttpListener> listeners = new ArrayList<>();
    private final List<InetSocketAddress> clientAddresses = new ArrayList<>();
    private final Descriptors descriptors;
    private final ConnectionLimit connections;

    /**
     * Closed ports.
     *
     * @param site serves HTTP; these ports close it
     * @param tls for {@code https} URLs
     */
    public ClientPorts(ServerConfig config, GatedRegistry registry,
            ServerStreamTracer.Factory metrics, HttpSite site,
            @Nullable TlsContexts tls, ClientChannels channels) {
        this.config = config;
        this.registry = registry;
        this.metrics = metrics;
        this.site = site;
        this.tls = tls;
        this.descriptors = Descriptors.ofProcess();
        this.connections = new ConnectionLimit(
                Math.min(descriptors.forClients(), config.limits().connectionsMax()),
                channels::add);
    }

    /**
     * Opens all ports. Their connections run on {@code netty}.
     *
     * @throws StartException if a port is in use or cannot be bound; ports that are already open stay open until {@link #close}
     */
    public void open(EventLoopGroup netty) throws StartException {
        for (ServerUrl url : config.listenClientUrls()) {
            if (!url.isTls() && config.sharesItsPort(url)) {
                continue;
            }
            Listening at = Listening.at(url);
            try {
                at.clear();
                servers.add(port(url).listen(netty, at.channel(), at.address()));
            } catch (IOException busy) {
                throw new StartException("cannot listen on client URL " + url + ": "
                        + BindReason.of(busy), busy);
            }
            listening.add(at);
            if (servers.getLast().address() instanceof InetSocketAddress bound) {
                clientAddresses
                        .add(new InetSocketAddress(url.hostPort().host(), bound.getPort()));
            }
        }
        openHttp(netty, "--listen-client-http-urls", config.http().listenClientHttpUrls(),
                connections, site.clients());
        // Metrics have their own connection limit: operators need them most when clients use up all connections.
        openHttp(netty, "--listen-metrics-urls", config.http().listenMetricsUrls(),
                new ConnectionLimit(descriptors.forMetrics()), site.metricsOnly());
    }

    /** Serves {@code connection} as if the first gRPC port had accepted it. The ports need not be open. On the connection's loop. */
    public void accept(Channel connection) {
        port(config.listenClientUrls().getFirst()).accept(connection);
    }

    /** Logs where clients can connect, and whether the limit on open files reduces their connections. */
    public void logServing() {
        for (ServerUrl url : config.listenClientUrls()) {
            LOGGER.info("serving client traffic {} address={}",
                    url.isTls() ? "securely" : "without TLS", url);
        }
        int possible = descriptors.forClients();
        int wanted = config.limits().connectionsMax();
        if (possible < wanted) {
            LOGGER.info(
                    "clients may have {} connections, not {}: the process may open {} files hint=\"{}\"",
                    possible, wanted, descriptors.max(),
                    "the open file limit is too low for --max-client-connections, so the member accepts fewer"
                            + " connections; raise the limit (LimitNOFILE)");
        }
    }

    /** The addresses of the gRPC ports, with the port numbers that were bound. */
    public List<InetSocketAddress> clientAddresses() {
        return List.copyOf(clientAddresses);
    }

    /**
     * The addresses of the ports that serve only HTTP, with the port numbers that were bound: first those for clients, then those for
     * metrics.
     */
    public List<InetSocketAddress> httpAddresses() {
        return listeners.stream().map(HttpListener::address)
                .filter(InetSocketAddress.class::isInstance)
                .map(InetSocketAddress.class::cast).toList();
    }

    private void openHttp(EventLoopGroup netty, String flag, List<ServerUrl> urls,
            ConnectionLimit limit,
            HttpPipeline pipeline)
            throws StartException {
        for (ServerUrl url : urls) {
            Listening at = Listening.at(url);
            TlsContexts encrypted = url.isTls() ? tls : null;
            try {
                at.clear();
                listeners.add(encrypted == null
                        ? HttpListener.bind(netty, at.channel(), at.address(), limit, pipeline)
                        : HttpListener.bind(netty, at.channel(), at.address(), limit, pipeline,
                                encrypted));
                listening.add(at);
            } catch (IOException busy) {
                throw new StartException("cannot listen on " + flag + " " + url + ": "
                        + BindReason.of(busy), busy);
            }
        }
    }

    static InetSocketAddress address(HostPort at) {
        return new InetSocketAddress(at.host(), at.port());
    }

    private GrpcPort port(ServerUrl url) {
        return new GrpcPort(config, connections, registry, metrics,
                config.http().listenClientHttpUrls().isEmpty() ? site.clients() : null,
                protocol -> withTls(url, protocol));
    }

    private ChannelHandler withTls(ServerUrl url, ChannelHandler protocol) {
        if (!url.isTls() || tls == null) {
            return protocol;
        }
        return config.sharesItsPort(url)
                ? TlsOpening.optional(tls, protocol)
                : new TlsOpening(tls, protocol);
    }

    /** Accepts no new clients. Connected clients are asked to reconnect elsewhere, with the next answer. */
    public void leave() {
        connections.leave();
    }

    /**
     * Closes the ports for clients, and waits up to {@code max} for the calls that end by themselves. A client that finds a port closed knows
     * that it has sent nothing, and may try another member.
     *
     * @param await waits for an event, and tells whether it came in time
     */
    public CompletableFuture<Void> drain(Duration max,
            BiFunction<CompletableFuture<?>, Duration, CompletableFuture<Boolean>> await) {
        servers.forEach(HttpListener::close);
        listeners.stream().limit(config.http().listenClientHttpUrls().size())
                .forEach(HttpListener::close);
        leave();
        if (!registry.isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        return await.apply(connections.drained(), max).thenAccept(isDrained -> {
            if (!isDrained) {
                LOGGER.warn(
                        "timed out waiting for open requests to finish, stopping the member anyway waited={}ms",
                        max.toMillis());
            }
        });
    }

    @Override
    public void close() {
        site.close();
        listeners.reversed().forEach(HttpListener::close);
        servers.reversed().forEach(HttpListener::close);
        connections.cutOff();
        listening.forEach(Listening::forget);
    }
}
