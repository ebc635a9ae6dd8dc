// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.internal.PeerEncryption;
import io.jangada.network.tls.TlsClient;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TlsSide;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts for a member's peers. A member without {@code https} URLs of its own reads its certificate only when it first connects
 * to a peer with TLS. Thread-safe: one lock, held while it reads files.
 */
public final class PeerKeys {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerKeys.class);

    private final ServerConfig config;
    private final Source source;
    private final Executor blocking;
    /** Written under the lock, read by event loops. */
    private volatile @Nullable TlsContexts contexts;
    private @Nullable SslContext anonymous;

    /** Reads the member's certificate and its CAs; empty if the flags name none. */
    interface Source {
        Optional<TlsContexts> open() throws IOException;
    }

    /** Throws if a peer port needs files that are missing or invalid. Blocks. */
    PeerKeys(ServerConfig config, Source source, Executor blocking) throws IOException {
        this.config = config;
        this.source = source;
        this.blocking = blocking;
        if (PeerSchemes.listensWithTls(config)) {
            contexts = source.open().orElse(null);
        } else if (config.initialAdvertisePeerUrls().stream().anyMatch(ServerUrl::isTls)) {
            try {
                contexts = source.open().orElse(null);
            } catch (IOException unusable) { // Releases up to 0.6.0 ignored these files.
                LOGGER.warn("connections to https peers will fail reason=\"{}\"",
                        unusable.getMessage());
            }
        }
    }

    /**
     * Each port follows its listen URL, and {@code dialsWithTls} decides for the addresses of peers. If a peer hangs up on plain text, a
     * member with a peer certificate dials again with TLS.
     */
    public PeerEncryption encryption(Predicate<HostPort> dialsWithTls) {
        return new PeerEncryption() {
            @Override
            public Optional<TlsContexts> listener(HostPort address) {
                return config.listenPeerUrls().stream()
                        .anyMatch(url -> url.isTls() && url.address().equals(address))
                                ? Optional.of(Objects.requireNonNull(contexts))
                                : Optional.empty();
            }

            @Override
            public Optional<CompletableFuture<SslContext>> dialer(HostPort address) {
                return dialsWithTls.test(address) ? Optional.of(currentDialer()) : Optional.empty();
            }

            @Override
            public Optional<CompletableFuture<SslContext>> secondDialer() {
                return config.tls().peers() instanceof TlsSide.Plain
                        ? Optional.empty()
                        : Optional.of(currentDialer());
            }
        };
    }

    private CompletableFuture<SslContext> currentDialer() {
        TlsContexts open = contexts;
        if (open != null) {
            return PeerEncryption.dialerOf(open);
        }
        CompletableFuture<SslContext> dialer = new CompletableFuture<>();
        try {
            blocking.execute(() -> {
                try {
                    dialer.complete(openDialer());
                } catch (IOException unusable) {
                    dialer.completeExceptionally(unusable);
                }
            });
        } catch (RejectedExecutionException stopping) {
            dialer.completeExceptionally(new IOException("it is stopping", stopping));
        }
        return dialer;
    }

    /* Without a certificate, the member shows none, and trusts the system's CAs, as etcd does. */
    private synchronized SslContext openDialer() throws IOException {
        if (contexts == null) {
            contexts = source.open().orElse(null);
        }
        TlsContexts open = contexts;
        if (open != null) {
            return open.latest().dialer();
        }
        if (anonymous == null) {
            anonymous = new TlsClient(Optional.empty(), Optional.empty(),
                    TlsClient.Trust.AUTHORITIES).context().build();
        }
        return anonymous;
    }
}
