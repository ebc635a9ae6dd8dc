// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.jangada.network.tls.TlsContexts.Contexts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** TLS handshakes between two ends in one thread. */
final class Handshakes {
    private Handshakes() {}

    /**
     * Connects to 127.0.0.1, and returns the acceptor's end. Throws the cause if the handshake
     * fails.
     */
    static SslHandler between(TlsContexts acceptor, TlsContexts dialer) throws Exception {
        return between(acceptor, dialer, "127.0.0.1");
    }

    /**
     * Connects to {@code host}, and returns the acceptor's end. Throws the cause if the handshake
     * fails.
     */
    static SslHandler between(TlsContexts acceptor, TlsContexts dialer, String host)
            throws Exception {
        return open(acceptor, dialer, host).server();
    }

    /** Both ends of a connection, each with its channel. */
    record Ends(SslHandler server, EmbeddedChannel from, SslHandler client, EmbeddedChannel to) {
        /** Lets the client begin another handshake. Throws the cause if that fails. */
        void renegotiate() throws Exception {
            var again = client.renegotiate();
            while (!again.isDone()) {
                @Nullable
                Throwable carried = carry(to, from);
                @Nullable
                Throwable failure = carried == null ? carry(from, to) : carried;
                if (failure != null) {
                    throw new Exception(failure);
                }
            }
            again.get();
        }
    }

    static Ends open(TlsContexts acceptor, TlsContexts dialer, String host)
            throws Exception {
        var accepted = new AtomicReference<Contexts>();
        var dialed = new AtomicReference<Contexts>();
        acceptor.current(accepted::set);
        dialer.current(dialed::set);
        SslHandler client = dialed.get().dialer().newHandler(ByteBufAllocator.DEFAULT, host, 1);
        var to = new EmbeddedChannel();
        var from = new Remote();
        SslHandler server = acceptor.accept(accepted.get(), from);
        from.pipeline().addLast(server);
        to.pipeline().addLast(client);
        @Nullable
        Throwable failure = null;
        while (failure == null && !(server.handshakeFuture().isSuccess()
                && client.handshakeFuture().isSuccess())) {
            @Nullable
            Throwable carried = carry(to, from);
            failure = carried == null ? carry(from, to) : carried;
            for (SslHandler end : new SslHandler[]{server, client}) {
                @Nullable
                Throwable told = end.handshakeFuture().cause();
                failure = told == null ? failure : told;
            }
        }
        if (failure != null) {
            throw new Exception(failure);
        }
        return new Ends(server, from, client, to);
    }

    private static @Nullable Throwable carry(EmbeddedChannel from, EmbeddedChannel to) {
        try {
            from.runPendingTasks();
            for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from
                    .readOutbound()) {
                to.writeInbound(bytes);
            }
            return null;
        } catch (Exception failed) { // The embedded channel rethrows unhandled exceptions.
            return failed;
        }
    }

    /** A channel whose remote address is loopback. */
    static final class Remote extends EmbeddedChannel {
        @Override
        protected @Nullable SocketAddress remoteAddress0() {
            return isActive() ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 1) : null;
        }
    }
}
