// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Shows the sender of a stream that its bytes keep arriving, with PONGs that it has not asked for.
 * On a slow link its PING waits behind the data in the socket's buffer, perhaps for longer than the
 * keep-alive time. Belongs to the connection's event loop.
 */
final class Receipts implements Conversation {
    /**
     * Fewer bytes get no receipt. If a part of a frame was lost, the pings that follow would
     * otherwise keep a stream alive that delivers nothing.
     */
    private static final int BYTES_MIN = 16 << 10;

    private final Connection connection;
    private final Conversation stream;
    private final long pauseNanos;
    private long sentNanos;
    private long arrivedBytes;

    /** Passes all events on to {@code stream}. */
    Receipts(Connection connection, Conversation stream, TcpLimits.Times times) {
        this.connection = connection;
        this.stream = stream;
        this.pauseNanos = TimeUnit.MILLISECONDS.toNanos(times.keepAliveMillis()) / 4;
        this.sentNanos = System.nanoTime() - pauseNanos;
    }

    @Override
    public void arrived(int bytes) {
        arrivedBytes += bytes;
        if (arrivedBytes >= BYTES_MIN && System.nanoTime() - sentNanos >= pauseNanos) {
            arrivedBytes = 0;
            sentNanos = System.nanoTime();
            connection.send(FrameKind.PONG, 0, ByteBuffer.allocate(0));
        }
    }

    @Override
    public void frame(FrameKind kind, long group, ByteBuffer body) throws ProtocolException {
        stream.frame(kind, group, body);
    }

    @Override
    public void idle() {
        stream.idle();
    }

    @Override
    public void writable() {
        stream.writable();
    }

    @Override
    public void closed(String reason) {
        stream.closed(reason);
    }
}
