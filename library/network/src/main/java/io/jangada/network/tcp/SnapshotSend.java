// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.jangada.network.SnapshotSource;
import io.jangada.network.codec.MessageCodec;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.raft.model.Message;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one snapshot to a peer, on its own connection. The recipient decides where to begin and how
 * much data may be on its way. Another thread reads one part ahead, within the rate that all
 * snapshots of the network share. Belongs to its event loop, except the reading.
 */
final class SnapshotSend implements Dialer.Attempt, Conversation {
    private static final System.Logger LOG = System.getLogger(SnapshotSend.class.getName());

    private final long group;
    private final Message.InstallSnapshot message;
    private final SnapshotSource source;
    private final Consumer<Boolean> delivered;
    private final TcpLimits limits;
    private final EventLoop loop;
    private final Executor blocking;
    private final Pace pace;
    private final TransferLevels levels;
    private final long totalBytes;

    private @Nullable Connection connection;
    /**
     * Set before the first part is read, and used by the reading thread; null without compression.
     */
    private @Nullable BodyDeflater deflater;
    /** The position up to which parts were sent. */
    private long sent;
    /** The position up to which the recipient has written the parts. */
    private long acked;
    /** The number of bytes that may be on their way; 0 until the recipient has set it. */
    private long window;
    private boolean reading;
    /** Whether a part waits for its turn within the shared rate. */
    private boolean pausing;
    private boolean ended;
    private boolean finished;

    SnapshotSend(long group, Message.InstallSnapshot message, SnapshotSource source,
            Consumer<Boolean> delivered, TcpLimits limits, EventLoop loop, Executor blocking,
            Pace pace, TransferLevels levels) {
        this.group = group;
        this.message = message;
        this.source = source;
        this.delivered = delivered;
        this.limits = limits;
        this.loop = loop;
        this.blocking = blocking;
        this.pace = pace;
        this.levels = levels;
        this.totalBytes = source.totalBytes();
    }

    /** Begins the transfer. Any thread. */
    void start(Dialer dialer, PeerAddress peer) {
        HostPort first = peer.addresses().getFirst();
        loop.execute(() -> {
            var _ = dialer.dial(peer.id(), first, StreamKind.SNAPSHOT, loop,
                    new NextAddress(dialer, peer, 1));
        });
    }

    /** Ends the transfer as failed. Does nothing after its end. Any thread. */
    void cancel(String reason) {
        loop.execute(() -> finish(false, reason));
    }

    /** Tries the peer's other addresses after a failure. */
    private final class NextAddress implements Dialer.Attempt {
        private final Dialer dialer;
        private final PeerAddress peer;
        private final int next;

        NextAddress(Dialer dialer, PeerAddress peer, int next) {
            this.dialer = dialer;
            this.peer = peer;
            this.next = next;
        }

        @Override
        public Conversation established(Connection established) {
            return SnapshotSend.this.established(established);
        }

        @Override
        public Patience patience() {
            return SnapshotSend.this.patience();
        }

        @Override
        public void failed(String reason) {
            if (finished || next == peer.addresses().size()) {
                SnapshotSend.this.failed(reason);
                return;
            }
            var _ = dialer.dial(peer.id(), peer.addresses().get(next), StreamKind.SNAPSHOT,
                    loop, new NextAddress(dialer, peer, next + 1));
        }
    }

    @Override
    public Patience patience() {
        return Patience.full(limits.times());
    }

    @Override
    public Conversation established(Connection established) {
        connection = established;
        long bytes = MessageCodec.encodedBytes(message);
        if (finished || bytes > limits.frameBytesMax() - Frame.HEAD_BYTES - 2 * Long.BYTES) {
            established.close("the snapshot transfer was cancelled");
            finish(false, "the snapshot's Raft message has " + bytes
                    + " bytes, which exceeds the frame limit (TcpLimits.frameBytesMax)");
            return this;
        }
        if (established.compression() == Compression.DEFLATE) {
            deflater = new BodyDeflater();
        }
        established.watch(limits.times().snapshotStallMillis());
        ByteBuffer begin = ByteBuffer.allocate(2 * Long.BYTES + (int) bytes).putLong(totalBytes)
                .putLong(source.contentId());
        MessageCodec.encode(message, begin);
        established.send(FrameKind.SNAPSHOT_BEGIN, group, begin.flip());
        return this;
    }

    @Override
    public void failed(String reason) {
        finish(false, reason);
    }

    @Override
    public void frame(FrameKind kind, long ofGroup, ByteBuffer body) throws ProtocolException {
        if (kind == FrameKind.SNAPSHOT_RESULT && body.remaining() == 1) {
            boolean accepted = body.get() == 1;
            finish(accepted,
                    accepted
                            ? "delivered"
                            : "refused by the peer; see the peer's log for the reason");
        } else if (kind == FrameKind.SNAPSHOT_ACK && body.remaining() == 16) {
            acknowledged(body.getLong(), body.getLong());
        } else {
            throw new ProtocolException(
                    "peer protocol error: received an unexpected " + kind
                            + " frame in response to a snapshot");
        }
    }

    private void acknowledged(long position, long windowBytes) throws ProtocolException {
        if (window == 0) {
            sent = position;
            acked = position;
            if (position > 1) { // A set of files always begins at byte 1.
                LOG.log(System.Logger.Level.INFO,
                        () -> "resuming an interrupted snapshot transfer index="
                                + message.snapshot().index() + " peer="
                                + Long.toHexString(message.to()) + " byte=" + position);
            }
        }
        if (position < 0 || position < acked || position > sent || position > totalBytes
                || windowBytes < 1) {
            throw new ProtocolException(
                    "protocol error in a snapshot transfer: the peer sent an invalid acknowledgement for byte "
                            + position + " of the "
                            + sent + " bytes sent, with a window of " + windowBytes + " bytes");
        }
        acked = position;
        TcpLimits.Snapshots bounds = limits.snapshots();
        window = Math.min(windowBytes, (long) bounds.chunkBytes() * bounds.windowChunks());
        goOn();
    }

    private void goOn() {
        Connection current = connection;
        if (finished || ended || reading || pausing || window == 0 || current == null) {
            return;
        }
        if (sent == totalBytes) {
            ended = true;
            current.send(FrameKind.SNAPSHOT_END, group,
                    ByteBuffer.allocate(Long.BYTES).putLong(totalBytes).flip());
            return;
        }
        long room = window - (sent - acked);
        int size = (int) Math.min(Math.min(limits.snapshots().chunkBytes(), window),
                totalBytes - sent);
        if (room >= size && current.isWritable()) {
            paced(sent, size);
        }
    }

    /** Reads a part, once the shared rate allows it. */
    private void paced(long position, int size) {
        long pauseNanos = pace.reserve(System.nanoTime(), size);
        if (pauseNanos == 0) {
            read(position, size);
            return;
        }
        pausing = true;
        ChannelTimers.schedule(Objects.requireNonNull(connection).channel(), () -> {
            pausing = false;
            if (!finished) {
                read(position, size);
            }
        }, pauseNanos, TimeUnit.NANOSECONDS);
    }

    private void read(long position, int size) {
        reading = true;
        try {
            blocking.execute(() -> {
                ByteBuffer part = ByteBuffer.allocate(Long.BYTES + size).putLong(position);
                String failure = fill(position, part);
                ByteBuffer deflated = failure.isEmpty() ? deflated(part.flip()) : null;
                loop.execute(() -> partRead(size, deflated == null ? part : deflated,
                        deflated == null ? Packing.PLAIN : Packing.DEFLATED, failure));
            });
        } catch (RejectedExecutionException _) {
            reading = false;
            finish(false, "this member is stopping");
        }
    }

    /** Reads a part. Returns the reason of a failure, or an empty string. */
    private String fill(long position, ByteBuffer part) {
        try {
            source.read(position, part);
            return part.hasRemaining()
                    ? "the snapshot's data is shorter than its declared size, near byte " + position
                    : "";
        } catch (IOException | RuntimeException e) {
            // The application provides the source, so its exceptions only end this transfer.
            return "cannot read the snapshot: " + e;
        }
    }

    private @Nullable ByteBuffer deflated(ByteBuffer part) {
        BodyDeflater packs = deflater;
        return packs == null ? null : packs.deflate(part);
    }

    private void partRead(int size, ByteBuffer part, Packing packing, String failure) {
        reading = false;
        Connection current = connection;
        if (finished || current == null) {
            closeSource();
            return;
        }
        if (!failure.isEmpty()) {
            finish(false, failure);
            return;
        }
        sent += size;
        current.flush(Frame.of(current.allocator(), FrameKind.SNAPSHOT_PART, packing, group,
                part));
        goOn();
    }

    @Override
    public void writable() {
        goOn();
    }

    @Override
    public void idle() {
        finish(false, "the transfer timed out, because it made no progress for "
                + limits.times().snapshotStallMillis() + " ms");
    }

    @Override
    public void closed(String reason) {
        finish(false, reason);
    }

    private void finish(boolean success, String reason) {
        if (finished) {
            return;
        }
        finished = true;
        LOG.log(levels.of(success ? System.Logger.Level.INFO : System.Logger.Level.WARNING, group),
                () -> "outgoing snapshot: " + reason + " index=" + message.snapshot().index()
                        + " bytes=" + totalBytes + " peer=" + Long.toHexString(message.to()));
        Connection current = connection;
        if (current != null) {
            current.close(reason);
        }
        if (!reading) {
            closeSource();
        }
        delivered.accept(success);
    }

    /** Runs as a separate task, because closing may block, and must wait for a running read. */
    private void closeSource() {
        BodyDeflater packs = deflater;
        if (packs != null) {
            packs.close();
        }
        try {
            blocking.execute(source::close);
        } catch (RejectedExecutionException _) {
            source.close();
        }
    }
}
