// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.move;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.function.BooleanSupplier;

/**
 * A port in front of a member's client port. Once a condition holds, the bytes of a client no longer reach the member, and the connection
 * stays open. Each connection has two threads, which end with it.
 */
final class HoldingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    private final URI member;
    private final BooleanSupplier holds;

    /** @param holds is asked each time that bytes of a client have arrived, on several threads */
    HoldingProxy(URI member, BooleanSupplier holds) throws IOException {
        this.member = member;
        this.holds = holds;
        Thread.ofVirtual().start(this::accept);
    }

    String endpoint() {
        return member.getScheme() + "://" + member.getHost() + ":" + server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Socket onward = new Socket(member.getHost(), member.getPort());
                Thread.ofVirtual().start(() -> carry(client, onward, holds));
                Thread.ofVirtual().start(() -> carry(onward, client, () -> false));
            }
        } catch (IOException ignored) {
            // The proxy is closed.
        }
    }

    private static void carry(Socket from, Socket to, BooleanSupplier holds) {
        byte[] piece = new byte[1 << 16];
        try (from; to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            boolean isHeld = false;
            for (int size = in.read(piece); size >= 0; size = in.read(piece)) {
                isHeld = isHeld || holds.getAsBoolean();
                if (!isHeld) {
                    to.getOutputStream().write(piece, 0, size);
                }
            }
        } catch (IOException ignored) {
            // One end has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
