// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.grpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerUrl;
import io.netty.handler.ssl.SslContext;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a {@link LeaderLink} to the client ports of other members, one for each URL. A connection to an {@code https} URL uses
 * TLS, and is opened again when the certificates change. Thread-safe.
 *
 * @deprecated members ask each other at their peer ports: use {@link io.jangada.server.leader.LeaderCalls}
 */
@Deprecated
public final class MemberChannels implements AutoCloseable {
    private final @Nullable TlsContexts tls;
    private final Map<String, Open> byUrl = new ConcurrentHashMap<>();

    /** A connection, and the TLS that it was opened with. */
    private record Open(ManagedChannel channel, @Nullable SslContext tls) {
        /** Whether the connection needs no TLS, or has that of {@code dialer}. */
        boolean isCurrent(@Nullable SslContext dialer) {
            return tls == null || tls.equals(dialer);
        }
    }

    private MemberChannels(@Nullable TlsContexts tls) {
        this.tls = tls;
    }

    /** Connections without TLS, for {@code http} URLs only. */
    public static MemberChannels plain() {
        return new MemberChannels(null);
    }

    /** Connections that use the certificate and the authorities of {@code tls} for {@code https} URLs. */
    public static MemberChannels with(TlsContexts tls) {
        return new MemberChannels(tls);
    }

    /**
     * The connection to {@code url}; empty if it leads to no host, or is {@code https} and this member has no TLS.
     */
    Optional<ManagedChannel> to(String url) {
        SslContext dialer = dialer();
        Open known = byUrl.get(url);
        return known != null && known.isCurrent(dialer)
                ? Optional.of(known.channel())
                : open(url, dialer);
    }

    private @Nullable SslContext dialer() {
        TlsContexts contexts = tls;
        if (contexts == null) {
            return null;
        }
        contexts.current(ignored -> {}); // Checks the files, for the next call.
        return contexts.latest().dialer();
    }

    private Optional<ManagedChannel> open(String url, @Nullable SslContext dialer) {
        ServerUrl parsed;
        try {
            parsed = ServerUrl.parse("client URL", url);
        } catch (ConfigException malformed) {
            return Optional.empty();
        }
        SslContext wanted = parsed.isTls() ? dialer : null;
        if (parsed.isSocket() || (parsed.isTls() && wanted == null)) {
            return Optional.empty();
        }
        return Optional.of(byUrl.compute(url, (ignored, open) -> {
            if (open != null && open.isCurrent(dialer)) {
                return open;
            }
            if (open != null) {
                var unusedSelf = open.channel().shutdown();
            }
            NettyChannelBuilder builder = builder(parsed.hostPort());
            return new Open((wanted == null
                    ? builder.usePlaintext()
                    : builder.sslContext(wanted)).build(), wanted);
        }).channel());
    }

    /* A list of members has no limit of its own. */
    private static NettyChannelBuilder builder(HostPort at) {
        return NettyChannelBuilder.forTarget(HostLookup.target(at.toString())).directExecutor()
                .maxInboundMessageSize(Integer.MAX_VALUE);
    }

    @Override
    public void close() {
        byUrl.values().forEach(open -> open.channel().shutdownNow());
    }
}
