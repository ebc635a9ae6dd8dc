// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLParameters;

/**
 * TLS for a {@link SmallConnection}. It drives an engine, since the check of certificates takes the host's name from there, and refuses an
 * {@code SSLSocket}. Blocks; for one thread.
 */
final class SmallTls extends InputStream {
    private final Socket socket;
    private final SSLEngine engine;
    private final ByteBuffer received;
    private final ByteBuffer plain;

    /** For a connected {@code socket}, which the caller closes. The first write makes the handshake. */
    SmallTls(Socket socket, SSLEngine engine) {
        this.socket = socket;
        this.engine = engine;
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[]{"h2"});
        engine.setSSLParameters(parameters);
        received = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        plain = ByteBuffer.allocate(2 * received.capacity()).flip();
    }

    void write(byte[] bytes) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        ByteBuffer record = ByteBuffer.allocate(received.capacity());
        while (rest.hasRemaining()) {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP) {
                unwrap();
            } else {
                finish(engine.wrap(rest, record.clear()));
                socket.getOutputStream().write(record.array(), 0, record.position());
            }
        }
        if (!"h2".equals(engine.getApplicationProtocol())) {
            throw new IOException(
                    "the server did not select HTTP/2 in the TLS handshake; retrying the health check with the"
                            + " regular gRPC client");
        }
    }

    @Override
    public int read() throws IOException {
        fill();
        return Byte.toUnsignedInt(plain.get());
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0) {
            fill();
        }
        int count = Math.min(length, plain.remaining());
        plain.get(into, offset, count);
        return count;
    }

    private void fill() throws IOException {
        while (!plain.hasRemaining()) {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                throw new IOException(
                        "the server requested a TLS key update, which this minimal client does not support;"
                                + " retrying the health check with the regular gRPC client");
            }
            unwrap();
        }
    }

    private void unwrap() throws IOException {
        SSLEngineResult result = engine.unwrap(received.flip(), plain.compact());
        received.compact();
        plain.flip();
        if (result.getStatus() != SSLEngineResult.Status.BUFFER_UNDERFLOW) {
            finish(result);
            return;
        }
        int count = socket.getInputStream().read(received.array(), received.position(),
                received.remaining());
        if (count <= 0) {
            throw new IOException(
                    "the connection closed before a complete TLS record arrived; retrying the health check with"
                            + " the regular gRPC client");
        }
        received.position(received.position() + count);
    }

    private void finish(SSLEngineResult result) throws IOException {
        if (result.getStatus() != SSLEngineResult.Status.OK) {
            throw new IOException(
                    "the TLS engine returned the unexpected status " + result.getStatus()
                            + "; retrying the health check with the regular gRPC client");
        }
        Runnable task;
        while ((task = engine.getDelegatedTask()) != null) {
            task.run();
        }
    }
}
