// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.harness.TcpProxy;
import io.jangada.network.HostPort;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A {@link TcpProxy} in front of one service. It counts what clients send, and loses the answers on demand. */
final class Relay implements TcpProxy.Filter, AutoCloseable {
    private final AtomicInteger connectionCount = new AtomicInteger();
    private final AtomicLong requestBytes = new AtomicLong();
    private final CompletableFuture<Boolean> clientClosed = new CompletableFuture<>();
    private final TcpProxy proxy;
    private volatile boolean losesAnswers;

    Relay(HostPort target) throws IOException {
        proxy = new TcpProxy(0, target.port(), connection -> {
            connectionCount.incrementAndGet();
            connection.forward(16 << 10, this, (_, _) -> !losesAnswers);
        });
    }

    HostPort address() {
        return new HostPort("127.0.0.1", proxy.port());
    }

    int connectionCount() {
        return connectionCount.get();
    }

    long requestBytes() {
        return requestBytes.get();
    }

    /** The host then seems to hang, although it works. */
    void loseAnswers() {
        losesAnswers = true;
    }

    void awaitClosedByClient() {
        clientClosed.join();
    }

    /** Closes the connections. New ones work. */
    void reset() {
        proxy.disconnect();
        losesAnswers = false;
    }

    @Override
    public boolean passes(byte[] piece, int count) {
        requestBytes.addAndGet(count);
        return true;
    }

    @Override
    public void senderClosed() {
        clientClosed.complete(true);
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
