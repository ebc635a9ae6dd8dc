// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.tcp.internal.PeerEncryption;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsFailure;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds TLS to connections, if it is configured. If a handshake fails, the connection closes with a
 * reason that says which end has which problem. Thread-safe; each connection belongs to its event
 * loop.
 */
final class Encryption {
    /**
     * The name that a certificate must have if the member listens on a Unix domain socket, because
     * that member is on this machine.
     */
    private static final String HERE = "localhost";

    private final PeerEncryption choice;

    Encryption(TcpOptions options) {
        this.choice = options.hooks().encryption()
                .orElseGet(() -> PeerEncryption.everywhere(options.tls()));
    }

    /** The TLS of the first connection to {@code peer}; null for plain text. */
    @Nullable
    CompletableFuture<SslContext> first(HostPort peer) {
        return choice.dialer(peer).orElse(null);
    }

    /** The TLS of a second connection, after one in plain text has closed for {@code reason}; empty if TLS would not help. */
    Optional<CompletableFuture<SslContext>> second(String reason) {
        // A member's TLS port hangs up on plain text. A proxy may send an alert.
        return Acceptor.isProbe(reason) || reason.equals(Connection.SPEAKS_TLS)
                ? choice.secondDialer()
                : Optional.empty();
    }

    /** Adds {@code tls}, if present, to a connection from this member to {@code peer}. After {@code then}, data may be sent. */
    static void dialed(Connection connection, HostPort peer,
            @Nullable CompletableFuture<SslContext> tls, Runnable then) {
        if (tls == null) {
            then.run();
            return;
        }
        String host = peer.socket().isPresent() ? HERE : peer.host();
        var _ = tls.whenComplete((context, failure) -> onLoop(connection, () -> {
            if (failure == null) {
                handshake(connection,
                        channel -> context.newHandler(channel.alloc(), host, peer.port()), then);
            } else {
                connection.close("this member cannot use TLS: " + failure.getMessage());
            }
        }));
    }

    /** Adds TLS to a connection from a peer to the port at {@code address}. Nothing is read before that. */
    void accepted(Connection connection, HostPort address) {
        TlsContexts tls = choice.listener(address).orElse(null);
        if (tls == null) {
            return;
        }
        Channel channel = connection.channel();
        channel.config().setAutoRead(false);
        tls.current(now -> onLoop(connection, () -> {
            handshake(connection, of -> tls.accept(now, of), () -> {});
            channel.config().setAutoRead(true);
        }));
    }

    private static void onLoop(Connection connection, Runnable task) {
        if (connection.loop().inEventLoop()) {
            task.run();
        } else {
            connection.loop().execute(task);
        }
    }

    /** There is no separate time limit: the owner of the connection limits the whole handshake. */
    private static void handshake(Connection connection, Function<Channel, SslHandler> made,
            Runnable then) {
        Channel channel = connection.channel();
        if (!channel.isOpen()) {
            return;
        }
        SslHandler handler = made.apply(channel);
        handler.setHandshakeTimeoutMillis(0);
        channel.pipeline().addFirst(handler);
        var _ = handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                then.run();
            } else {
                // The channel closes by itself after it has notified the other end.
                connection.explain(TlsFailure.reason(done.cause()));
            }
        });
    }
}
