// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.NetworkListener;
import io.jangada.network.PeerStats;
import io.jangada.network.codec.MessageCodec;
import io.jangada.network.tcp.PeerQueue.Queued;
import io.jangada.raft.model.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Queues the messages of a {@link PeerLink}, and writes them to its connections. Any thread may send; everything else belongs to the link's
 * event loop.
 *
 * <p>During an attempt to connect, messages wait in the queue. If the attempt fails, they are
 * dropped, and so are all messages during the pause before the next attempt. So no old messages are
 * sent after an outage. One task at a time drains the queue. The sender that starts this task sets
 * {@code draining}. The task clears it before it checks the queue again, so that it misses no
 * message. The flag stays set while an attempt to connect runs.
 */
final class LinkWriter {
    private static final System.Logger LOG = System.getLogger(PeerLink.class.getName());
    /** Frames are collected in buffers of this size. A larger frame gets its own buffer. */
    private static final int BATCH_BYTES = 64 << 10;
    /** After this number of messages, the event loop serves its other connections. */
    private static final int BATCH_MESSAGES = 1024;

    private final long id;
    private final EventLoop loop;
    private final Executor blocking;
    private final TcpLimits limits;
    private final NetworkListener listener;
    private final PeerCounters counters;
    private final Runnable drain;
    private final PeerQueue queue;
    private final AtomicBoolean draining = new AtomicBoolean();
    /** The groups that were notified that the peer is unreachable. */
    private final Set<Long> unreachable = ConcurrentHashMap.newKeySet();
    /** The messages that another thread compresses. Later entries wait for them. */
    private @Nullable DeflatedBatch deflating;
    private boolean closed;
    /** Whether messages may be queued. Written by the event loop, read by senders. */
    private volatile boolean accepting = true;

    /** @param drain calls {@link #write} if the link is up, and {@link #discard} if it is down */
    LinkWriter(long id, EventLoop loop, Executor blocking, TcpLimits limits,
            NetworkListener listener, PeerCounters counters, Runnable drain) {
        this.id = id;
        this.loop = loop;
        this.blocking = blocking;
        this.limits = limits;
        this.listener = listener;
        this.counters = counters;
        this.drain = drain;
        this.queue = new PeerQueue(limits);
    }

    PeerStats.Traffic queued() {
        return new PeerStats.Traffic(queue.messages(), queue.bytes());
    }

    boolean isCongested() {
        return queue.isCongested();
    }

    /** Sets whether new messages are queued, or dropped at once. */
    void accept(boolean now) {
        accepting = now;
    }

    /** Lets the next drop notify its group again. */
    void forgetUnreachable() {
        unreachable.clear();
    }

    void close() {
        closed = true;
        accepting = false;
    }

    /** Queues {@code message} or drops it. */
    void send(long group, Message message) {
        long bytes = MessageCodec.encodedBytes(message);
        if (!accepting || isTooLarge(bytes)
                || !queue.offer(new Queued(group, message, bytes))) {
            drop(group, message, bytes);
            return;
        }
        if (!draining.get() && draining.compareAndSet(false, true)) {
            loop.execute(drain);
        }
    }

    private boolean isTooLarge(long bytes) {
        if (bytes <= limits.frameBytesMax() - Frame.HEAD_BYTES) {
            return false;
        }
        if (unreachable.isEmpty()) {
            LOG.log(System.Logger.Level.ERROR,
                    () -> "dropped a message that exceeds the frame limit of "
                            + limits.frameBytesMax() + " bytes (TcpLimits.frameBytesMax) bytes="
                            + bytes + " peer=" + Long.toHexString(id));
        }
        return true;
    }

    private void drop(long group, Message message, long bytes) {
        counters.dropped.count(bytes);
        listener.dropped(group, message);
        if (unreachable.add(group)) {
            loop.execute(() -> {
                if (!closed) {
                    listener.unreachable(group, id);
                }
            });
        }
    }

    /** Writes some of the queued messages, and lets the link drain again if more can be written. */
    void write(Connection current, Connection forEntries) {
        draining.set(false);
        writeStream(current, StreamKind.MESSAGES);
        writeStream(forEntries, StreamKind.ENTRIES);
        goOn(current, forEntries);
    }

    /** Drops all queued messages. */
    void discard() {
        draining.set(false);
        DeflatedBatch unsent = deflating;
        deflating = null;
        if (unsent != null) {
            unsent.messages().forEach(one -> drop(one.group(), one.message(), one.bytes()));
        }
        for (Queued queued = queue.poll(); queued != null; queued = queue.poll()) {
            drop(queued.group(), queued.message(), queued.bytes());
        }
    }

    private void writeStream(Connection current, StreamKind stream) {
        if (!canWrite(current, stream)) {
            return;
        }
        if (stream == StreamKind.ENTRIES && current.compression() == Compression.DEFLATE) {
            deflate(current);
            return;
        }
        ByteBuf batch = null;
        for (int i = 0; i < BATCH_MESSAGES && current.isWritable(); i++) {
            Queued next = queue.poll(stream);
            if (next == null) {
                break;
            }
            int frameBytes = Frame.OVERHEAD_BYTES + (int) next.bytes();
            if (batch == null || batch.writableBytes() < frameBytes) {
                if (batch != null) {
                    current.write(batch);
                }
                batch = buffer(current, frameBytes);
            }
            Frame.append(batch, next.group(), next.message(), (int) next.bytes());
            counters.sent.count(frameBytes);
        }
        if (batch != null) {
            current.write(batch);
        }
        current.flush();
    }

    private void deflate(Connection current) {
        DeflatedBatch batch = new DeflatedBatch(queue);
        deflating = batch;
        CompletableFuture<?> _ = CompletableFuture.runAsync(batch::deflate, blocking)
                .thenRunAsync(() -> {
                    if (deflating == batch) {
                        deflating = null;
                        batch.sendOver(current, counters);
                        drain.run();
                    }
                }, loop).exceptionally(failure -> {
                    current.close("messages cannot be compressed: " + failure.getCause());
                    return null;
                });
    }

    private boolean canWrite(Connection current, StreamKind stream) {
        return !queue.isEmpty(stream) && current.isWritable()
                && (stream != StreamKind.ENTRIES || deflating == null);
    }

    private ByteBuf buffer(Connection current, int frameBytes) {
        long waiting = queue.bytes() + (long) queue.messages() * Frame.OVERHEAD_BYTES;
        int bytes = (int) Math.max(frameBytes, Math.min(BATCH_BYTES, frameBytes + waiting));
        return current.allocator().directBuffer(bytes, bytes);
    }

    private void goOn(Connection current, Connection forEntries) {
        if (queue.isEmpty()) {
            if (!unreachable.isEmpty()) {
                unreachable.clear();
            }
            return;
        }
        // If the connection is full, writable() continues later.
        if ((canWrite(current, StreamKind.MESSAGES) || canWrite(forEntries, StreamKind.ENTRIES))
                && draining.compareAndSet(false, true)) {
            loop.execute(drain);
        }
    }
}
