// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsFailure;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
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

    private final @Nullable TlsContexts contexts;

    Encryption(TcpOptions options) {
        this.contexts = options.tls().orElse(null);
    }

    boolean isPlain() {
        return contexts == null;
    }

    /**
     * Adds TLS to a connection from this member to {@code peer}. After {@code then}, data may be
     * sent.
     */
    void dialed(Connection connection, HostPort peer, Runnable then) {
        TlsContexts tls = contexts;
        if (tls == null) {
            then.run();
            return;
        }
        String host = peer.socket().isPresent() ? HERE : peer.host();
        tls.current(now -> onLoop(connection, () -> handshake(connection,
                channel -> now.dialer().newHandler(channel.alloc(), host, peer.port()),
                then)));
    }

    /** Adds TLS to a connection from a peer. Nothing is read before that. */
    void accepted(Connection connection) {
        TlsContexts tls = contexts;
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
        var ignored = handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                then.run();
            } else {
                // The channel closes by itself after it has notified the other end.
                connection.explain(TlsFailure.reason(done.cause()));
            }
        });
    }
}
