// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stands in front of a member's port for peers, and copies bytes in both directions. While it is lossy, it drops each read with a chance of
 * one half, like the fault "dropPeerNetwork" in etcd's robustness tests. Thread-safe.
 */
public final class Relay implements AutoCloseable {
    private static final int READ_BYTES_MAX = 48 << 10;

    private final ServerSocket server;
    private final int target;
    /** Written by the main thread, read by those that copy. */
    private volatile boolean isLossy;

    /** Listens on {@code port} of loopback, for the member on {@code target}. */
    Relay(int port, int target) throws IOException {
        server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        this.target = target;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    public void lossy(boolean now) {
        isLossy = now;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket dialed = server.accept();
                Thread.ofPlatform().daemon().start(() -> serve(dialed));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket dialed) {
        try (dialed; Socket member = new Socket(InetAddress.getLoopbackAddress(), target)) {
            Thread.ofPlatform().daemon().start(() -> copy(member, dialed));
            copy(dialed, member);
        } catch (IOException ignored) {
            // The member does not listen yet. Its peer will try again.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] bytes = new byte[READ_BYTES_MAX];
        try (from; to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                if (!isLossy || ThreadLocalRandom.current().nextBoolean()) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
        } catch (IOException ignored) {
            // One end has closed, and now the other one is closed too.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
