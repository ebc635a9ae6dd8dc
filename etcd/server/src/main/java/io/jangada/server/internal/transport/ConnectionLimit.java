// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.jangada.server.internal.transport.connections.ConnectionDrain;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the open connections of clients, on all ports of a member together. Thread-safe. */
public final class ConnectionLimit {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionLimit.class);

    private final int max;
    private final Consumer<Channel> admitted;
    /** In the order of arrival, so that a simulated stop is reproducible. */
    private final Set<Channel> open = Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    /** A limit of {@code max} connections. */
    public ConnectionLimit(int max) {
        this(max, _ -> {});
    }

    /** A limit of {@code max} connections. {@code admitted} gets each one that may stay, on its loop. */
    public ConnectionLimit(int max, Consumer<Channel> admitted) {
        this.max = max;
        this.admitted = admitted;
    }

    /** Counts {@code connection} until it is closed. If there are too many, closes it at once and returns false. */
    boolean admit(Channel connection) {
        open.add(connection);
        if (leaving.get() || open.size() > max) {
            open.remove(connection);
            LOGGER.debug(
                    "connection refused: the member is stopping, or has reached its limit of {} connections from={}",
                    max,
                    connection.remoteAddress());
            var _ = connection.close();
            return false;
        }
        connection.closeFuture().addListener(_ -> open.remove(connection));
        admitted.accept(connection);
        return true;
    }

    /** Accepts no new connections. Asks clients to send new calls elsewhere. Idempotent. */
    public void leave() {
        if (!leaving.getAndSet(true)) {
            var _ = CompletableFuture
                    .allOf(List.copyOf(open).stream().map(ConnectionDrain::begin)
                            .toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> drained.complete(null));
        }
    }

    /** Completes after {@link #leave}, when only calls that may last for ever are open, such as watches. */
    public CompletableFuture<Void> drained() {
        return drained.copy();
    }

    /**
     * Closes all connections at once. So clients see that the member is lost, and continue at another one. If gRPC reset their streams
     * instead, they would look cancelled, and etcd's client would end its watchers.
     */
    public void cutOff() {
        List.copyOf(open)
                .forEach(connection -> connection.eventLoop().execute(() -> close(connection)));
    }

    private static void close(Channel connection) {
        connection.flush(); // The last responses may still wait for their shared flush.
        ChannelHandlerContext first = connection.pipeline().firstContext();
        if (first != null) {
            var _ = first.close(); // From here, no handler can delay the close until its streams end.
        }
    }
}
