// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp.internal;

import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsContexts;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Decides for each address whether its connections use TLS. Event loops call these methods, which must not block. */
public interface PeerEncryption {
    /** The TLS of the port that listens at {@code address}; empty for plain text. */
    Optional<TlsContexts> listener(HostPort address);

    /** The TLS of a new connection to {@code address}; empty for plain text. If the future fails, the connection fails too. */
    Optional<CompletableFuture<SslContext>> dialer(HostPort address);

    /**
     * The TLS of a second connection to an address that has hung up on plain text; empty if there is no second connection. Nothing ever
     * falls back from TLS to plain text.
     */
    default Optional<CompletableFuture<SslContext>> secondDialer() {
        return Optional.empty();
    }

    /** The same {@code tls}, or none, for all addresses. */
    static PeerEncryption everywhere(Optional<TlsContexts> tls) {
        return new PeerEncryption() {
            @Override
            public Optional<TlsContexts> listener(HostPort address) {
                return tls;
            }

            @Override
            public Optional<CompletableFuture<SslContext>> dialer(HostPort address) {
                return tls.map(PeerEncryption::dialerOf);
            }
        };
    }

    /** The context for outgoing connections, from the current files of {@code tls}. */
    static CompletableFuture<SslContext> dialerOf(TlsContexts tls) {
        CompletableFuture<SslContext> dialer = new CompletableFuture<>();
        tls.current(now -> dialer.complete(now.dialer()));
        return dialer;
    }
}
