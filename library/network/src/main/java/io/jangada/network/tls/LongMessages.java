// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.Semaphore;

/**
 * Limits how many connections may be receiving a long handshake message at once. The JDK buffers each such message on the heap, for any
 * stranger, and a program that accepts long certificate chains allows 256 KiB for it.
 *
 * <p>This handler follows a connection's TLS handler. No application data can arrive within a handshake message (RFC 8446, 5.1), so the
 * bytes that the JDK has consumed since the handshake or the last data show how much it may hold. Belongs to the connection's loop.
 */
final class LongMessages extends ChannelInboundHandlerAdapter {
    static final int CONNECTIONS_MAX = 32;
    /** The JDK's default limit for a handshake message. */
    private static final int SHORT_BYTES_MAX = 32 << 10;

    private final Semaphore permits;
    private long bytesSinceData;
    private boolean hasPermit;

    /** For one connection. All connections of a port share {@code permits}. */
    LongMessages(Semaphore permits) {
        this.permits = permits;
    }

    /** Counts encrypted bytes before the TLS handler reads them. */
    void arrived(int bytes) {
        bytesSinceData += bytes;
    }

    /**
     * Whether the connection may stay open, after the TLS handler has read what it can.
     *
     * @param waitingBytes what the JDK has not consumed yet, such as a request behind a certificate that is being checked
     */
    boolean mayContinue(int waitingBytes) {
        if (bytesSinceData - waitingBytes <= SHORT_BYTES_MAX) {
            return true;
        }
        hasPermit = hasPermit || permits.tryAcquire();
        return hasPermit;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object data) {
        release();
        context.fireChannelRead(data);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        release();
    }

    /** Starts counting anew, because the JDK holds no message. */
    void release() {
        bytesSinceData = 0;
        if (hasPermit) {
            hasPermit = false;
            permits.release();
        }
    }
}
