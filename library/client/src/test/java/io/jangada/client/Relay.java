// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.network.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards TCP on loopback to one service, and loses its bytes on demand. */
final class Relay implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicLong requestBytes = new AtomicLong();
    private final CompletableFuture<Boolean> clientClosed = new CompletableFuture<>();
    private final HostPort target;
    private volatile boolean losesAnswers;

    Relay(HostPort target) throws IOException {
        this.target = target;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    HostPort address() {
        return new HostPort("127.0.0.1", server.getLocalPort());
    }

    int connectionCount() {
        return sockets.size();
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
    void reset() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        losesAnswers = false;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                Socket host = new Socket(target.host(), target.port());
                Thread.ofPlatform().daemon().start(() -> copy(client, host, true));
                Thread.ofPlatform().daemon().start(() -> copy(host, client, false));
            }
        } catch (IOException closed) {
            // The test has closed the relay.
        }
    }

    private void copy(Socket from, Socket to, boolean isFromClient) {
        byte[] buffer = new byte[16 << 10];
        try (from; to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0;) {
                requestBytes.addAndGet(isFromClient ? count : 0);
                if (isFromClient || !losesAnswers) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
            if (isFromClient) {
                clientClosed.complete(true);
            }
        } catch (IOException closed) {
            // Both sockets are closed now, which tells the other end.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        reset();
    }
}
