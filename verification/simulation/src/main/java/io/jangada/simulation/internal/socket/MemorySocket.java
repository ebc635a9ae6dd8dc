// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelId;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** One end of a TCP connection. Bytes arrive in order after a delay, and a sender stalls while its peer has too many unread. */
public final class MemorySocket extends AbstractChannel {
    private static final int UNREAD_BYTES_MAX = 256 << 10;
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final NettyLoop loop;
    private final InetSocketAddress address;
    private final Queue<ByteBuf> underWay = new ArrayDeque<>();
    private MemorySocket peer = this;
    private long latencyNanos;
    private int arrivedCount;
    private int unreadBytes;
    private boolean isOpen = true;
    private boolean isPeerGone;

    /** Netty's own IDs are random, and come from the machine's network interfaces. */
    private record Id(String asLongText) implements ChannelId {
        @Override
        public String asShortText() {
            return asLongText;
        }

        @Override
        public int compareTo(ChannelId other) {
            return asLongText.compareTo(other.asLongText());
        }
    }

    /** An unconnected socket.  */
    public MemorySocket(NettyLoop loop, InetSocketAddress address) {
        super(null, new Id(address.toString()));
        this.loop = loop;
        this.address = address;
        config.setAllocator(HeapBuffers.INSTANCE);
    }

    /** Connects to {@code server}, with {@code latency} in each direction. {@code accept} gets that end on its loop, before any bytes. */
    public void join(MemorySocket server, Duration latency, Consumer<Channel> accept) {
        link(server, latency);
        server.loop.execute(() -> {
            server.link(this, latency);
            accept.accept(server);
        });
        server.peer = this; // Its process may exit before it accepts.
    }

    private void link(MemorySocket other, Duration latency) {
        peer = other;
        latencyNanos = latency.toNanos();
        var _ = loop.register(this);
    }

    /** Closes the connection as the kernel does when this end's process has exited. */
    public void abandon() {
        peer.loop.later(latencyNanos, () -> {
            peer.isPeerGone = true;
            peer.deliver();
        });
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) {
        while (peer.unreadBytes < UNREAD_BYTES_MAX && pending.current() instanceof ByteBuf bytes) {
            peer.unreadBytes += bytes.readableBytes();
            peer.underWay.add(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes)));
            peer.loop.later(latencyNanos, peer::arrive);
            pending.remove();
        }
    }

    private void arrive() {
        arrivedCount++;
        deliver();
    }

    private void deliver() {
        if (unreadBytes >= UNREAD_BYTES_MAX) {
            peer.loop.later(latencyNanos, () -> peer.unsafe().flush());
        }
        while (isOpen && isRegistered() && arrivedCount > 0 && config.isAutoRead()) {
            arrivedCount--;
            unreadBytes -= underWay.element().readableBytes();
            pipeline().fireChannelRead(underWay.remove()).fireChannelReadComplete();
        }
        if (isPeerGone && underWay.isEmpty()) {
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected void doBeginRead() {
        if (arrivedCount > 0) {
            loop.execute(this::deliver);
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        abandon();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("the socket has its address");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                throw new UnsupportedOperationException("use join");
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop candidate) {
        return loop.equals(candidate);
    }

    @Override
    protected SocketAddress localAddress0() {
        return address;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return peer.address;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
