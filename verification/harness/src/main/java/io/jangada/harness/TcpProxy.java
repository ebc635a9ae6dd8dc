// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.harness;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A port on loopback in front of another one. Its {@link Handler} injects the faults. One thread accepts connections, and each connection
 * has a thread for each direction. Thread-safe: the threads share only sockets and a concurrent set.
 */
public final class TcpProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int BACKLOG = 128;
    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** The decision about each new connection. */
    public interface Handler {
        /** Calls {@link Connection#forward}, or returns to refuse the connection. Runs on the connection's own thread. */
        void handle(Connection connection) throws IOException;
    }

    /** The faults of one direction of a connection. Its methods may block, which delays that direction. */
    public interface Filter {
        Filter PASS = (_, _) -> true;

        /** Whether the first {@code count} bytes of {@code piece} reach the receiver. The filter may change them. */
        boolean passes(byte[] piece, int count) throws InterruptedException;

        /** The sender has closed the connection. The receiver learns this after the method returns. */
        default void senderClosed() throws InterruptedException {}
    }

    private final ServerSocket server;
    private final int targetPort;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /** Listens on {@code port}, or on a free port if that is 0. */
    public TcpProxy(int port, int targetPort, Handler handler) throws IOException {
        server = new ServerSocket(port, BACKLOG, LOOPBACK);
        this.targetPort = targetPort;
        startThread(() -> accept(handler));
    }

    public int port() {
        return server.getLocalPort();
    }

    private void startThread(Runnable task) {
        Thread thread = new Thread(task, "proxy-" + port());
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(Handler handler) {
        try {
            while (true) {
                Connection connection = new Connection(server.accept());
                connections.add(connection);
                startThread(() -> connection.serve(handler));
            }
        } catch (IOException _) {
            disconnect(); // A connection may have arrived while the proxy closed.
        }
    }

    /** Closes all connections. The port stays open. */
    public void disconnect() {
        connections.forEach(Connection::close);
    }

    /** Closes the port and all connections. */
    @Override
    public void close() throws IOException {
        server.close();
        disconnect();
    }

    /** A client's connection through the proxy. If one end closes, the proxy closes the other. */
    public final class Connection {
        private final Socket client;
        private final Socket target = new Socket();

        private Connection(Socket client) {
            this.client = client;
        }

        private void serve(Handler handler) {
            try {
                handler.handle(this);
            } catch (IOException _) {
                // The target does not listen, or the connection is already closed.
            } finally {
                close();
            }
        }

        public int clientPort() {
            return client.getPort();
        }

        public int proxyPort() {
            return port();
        }

        /** Makes both ends see a reset when the connection closes, as after a crash of the other machine. */
        public void resetOnClose() throws IOException {
            client.setSoLinger(true, 0);
            target.setSoLinger(true, 0);
        }

        /** Connects to the target, and copies bytes until the connection closes. A filter gets at most {@code pieceBytesMax} at once. */
        public void forward(int pieceBytesMax, Filter requests, Filter responses)
                throws IOException {
            target.connect(new InetSocketAddress(LOOPBACK, targetPort), CONNECT_MILLIS_MAX);
            startThread(() -> copy(target, client, new byte[pieceBytesMax], responses));
            copy(client, target, new byte[pieceBytesMax], requests);
        }

        private void copy(Socket from, Socket to, byte[] piece, Filter filter) {
            try {
                to.setTcpNoDelay(true);
                InputStream in = from.getInputStream();
                for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                    if (filter.passes(piece, count)) {
                        to.getOutputStream().write(piece, 0, count);
                    }
                }
                filter.senderClosed();
            } catch (IOException | InterruptedException _) {
                // The connection has failed, and this thread ends with it.
            } finally {
                close();
            }
        }

        /** Closes both ends. Idempotent. */
        public void close() {
            for (Socket socket : List.of(client, target)) {
                try {
                    socket.close();
                } catch (IOException _) {
                    // The other socket must close all the same.
                }
            }
            connections.remove(this);
        }
    }
}
