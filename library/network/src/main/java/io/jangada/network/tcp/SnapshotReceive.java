// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.network.NetworkListener;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.network.internal.ChannelTimers;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Receives one snapshot from a peer, on its own connection. The event loop takes the frames; tasks
 * outside of it call the sink, one after the other. The sender's window limits the data that waits
 * for the sink.
 */
final class SnapshotReceive implements Conversation {
    private static final System.Logger LOG = System.getLogger(SnapshotReceive.class.getName());

    /**
     * Completing a snapshot reads all of it again, so it may take this many times the stall limit.
     */
    private static final int COMPLETION_STALLS_MAX = 10;
    /** For each such part of a snapshot, completing it may take one more stall limit: 9 MB/s by default. */
    private static final long COMPLETION_BYTES_PER_STALL = 256 << 20;
    private static final int ACKS_PER_STALL = 4;

    private final Connection connection;
    private final TcpIdentity identity;
    private final long from;
    private final NetworkListener listener;
    private final long windowBytes;
    private final long stallMillis;
    private final EventLoop loop;
    private final SerialTasks tasks;
    private final Runnable onClosed;
    private final TransferLevels levels;

    private boolean begun;
    /** Whether the sender knows where to begin, so that parts may arrive. */
    private boolean started;
    private boolean ended;
    private boolean over;
    private long group;
    private long totalBytes;
    private long received;
    private long written;

    /** The open sink, or null. Only tasks use it. */
    private @Nullable SnapshotSink sink;

    SnapshotReceive(Connection connection, TcpIdentity identity, long from,
            NetworkListener listener, TcpLimits limits, EventLoop loop, Executor blocking,
            Runnable onClosed, TransferLevels levels) {
        this.connection = connection;
        this.identity = identity;
        this.from = from;
        this.listener = listener;
        TcpLimits.Snapshots bounds = limits.snapshots();
        this.windowBytes = (long) bounds.chunkBytes() * bounds.windowChunks();
        this.stallMillis = limits.times().snapshotStallMillis();
        this.loop = loop;
        this.tasks = new SerialTasks(blocking);
        this.onClosed = onClosed;
        this.levels = levels;
    }

    @Override
    public void frame(FrameKind kind, long ofGroup, ByteBuffer body) throws ProtocolException {
        boolean inPlace = begun
                ? ofGroup == group && started && !ended
                : kind == FrameKind.SNAPSHOT_BEGIN;
        if (inPlace && kind == FrameKind.SNAPSHOT_BEGIN && !begun && body.remaining() >= 16) {
            begin(ofGroup, body);
        } else if (inPlace && kind == FrameKind.SNAPSHOT_PART && body.remaining() > 8) {
            part(body);
        } else if (inPlace && kind == FrameKind.SNAPSHOT_END && body.remaining() == 8) {
            end(body.getLong());
        } else {
            throw new ProtocolException(
                    "peer protocol error: received an unexpected " + kind
                            + " frame during a snapshot transfer");
        }
    }

    private void begin(long ofGroup, ByteBuffer body) throws ProtocolException {
        begun = true;
        group = ofGroup;
        totalBytes = body.getLong();
        long contentId = body.getLong();
        Message message = Incoming.decode(body);
        if (!(message instanceof Message.InstallSnapshot header) || totalBytes < 0
                || header.to() != identity.memberId() || !Incoming.maySay(from, header)) {
            throw new ProtocolException(
                    "peer protocol error: received an invalid offer of a snapshot of " + totalBytes
                            + " bytes: " + message);
        }
        task(() -> open(new SnapshotOffer(header, totalBytes, contentId)));
    }

    private void part(ByteBuffer body) throws ProtocolException {
        long position = body.getLong();
        int size = body.remaining();
        if (position != received || size > totalBytes - received
                || received + size - written > windowBytes) {
            throw new ProtocolException(
                    "peer protocol error: the snapshot chunk with the byte range [" + position
                            + ", "
                            + (position + size)
                            + ") is out of order or too large. The snapshot has " + totalBytes
                            + " bytes, of which " + received
                            + " were received and " + written + " were written to disk");
        }
        received += size;
        Bytes part = Bytes.copyOf(body);
        task(() -> write(position, part));
    }

    private void end(long total) throws ProtocolException {
        if (total != totalBytes || received != totalBytes) {
            throw new ProtocolException(
                    "peer protocol error: the sender finished the snapshot at an unexpected size: received "
                            + received
                            + " of " + totalBytes + " bytes");
        }
        ended = true;
        task(this::complete);
        signLife(
                (COMPLETION_STALLS_MAX + totalBytes / COMPLETION_BYTES_PER_STALL) * ACKS_PER_STALL);
    }

    /**
     * Regularly tells the sender, which waits for the result, that this member is still working on
     * it.
     */
    private void signLife(long times) {
        ChannelTimers.schedule(connection.channel(), () -> {
            if (!over && times > 0) {
                acknowledge(totalBytes);
                signLife(times - 1);
            }
        }, stallMillis / ACKS_PER_STALL, TimeUnit.MILLISECONDS);
    }

    private void task(Runnable task) {
        if (!tasks.add(task)) {
            connection.close("this member is stopping");
        }
    }

    private void start(long position) throws IOException {
        if (position < 0 || position > totalBytes) {
            throw new IOException("cannot resume the snapshot transfer at byte " + position
                    + ": the snapshot has "
                    + totalBytes + " bytes");
        }
        onLoop(() -> {
            started = true;
            received = position;
        });
        acknowledge(position);
    }

    private void acknowledge(long position) {
        onLoop(() -> {
            if (over) {
                return;
            }
            written = position;
            connection.send(FrameKind.SNAPSHOT_ACK, group,
                    ByteBuffer.allocate(16).putLong(position).putLong(windowBytes).flip());
        });
    }

    /** If the member has stopped, its loop has ended, and nobody needs the notification. */
    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.log(System.Logger.Level.DEBUG,
                    "skipped a step of a snapshot transfer, because this member is stopping", e);
        }
    }

    private void answer(boolean accepted, String reason) {
        LOG.log(levels.of(accepted ? System.Logger.Level.INFO : System.Logger.Level.WARNING, group),
                () -> "incoming snapshot: " + reason + " bytes=" + totalBytes + " peer="
                        + Long.toHexString(from));
        onLoop(() -> {
            over = true;
            ended = true;
            connection.sendAndClose(FrameKind.SNAPSHOT_RESULT,
                    ByteBuffer.allocate(1).put((byte) (accepted ? 1 : 0)).flip(), reason);
        });
    }

    @Override
    public void idle() {
        if (!ended || over) {
            connection.close("the snapshot transfer stalled, and timed out");
        }
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
        over = true;
        if (!tasks.add(() -> abort(reason))) {
            abort(reason);
        }
        onClosed.run();
    }

    // The methods below run as tasks, one after the other. The application provides the sink, so
    // its exceptions only end this transfer.

    private void open(SnapshotOffer offer) {
        try {
            Optional<SnapshotSink> opened = listener.openSnapshot(group, from, offer);
            if (opened.isEmpty()) {
                answer(false,
                        "declined, because this member does not need the snapshot or cannot use it now");
                return;
            }
            sink = opened.get();
            start(opened.get().position());
        } catch (IOException | RuntimeException e) {
            abort("cannot start to store the snapshot: " + e);
            answer(false, "cannot start to store the snapshot: " + e);
        }
    }

    private void write(long position, Bytes part) {
        SnapshotSink open = sink;
        if (open == null) {
            return;
        }
        try {
            open.write(position, part);
            acknowledge(position + part.size());
        } catch (IOException | RuntimeException e) {
            abort("cannot write the snapshot: " + e);
            answer(false, "cannot write the snapshot: " + e);
        }
    }

    private void complete() {
        SnapshotSink open = sink;
        if (open == null) {
            return;
        }
        try {
            boolean accepted = open.complete();
            sink = null;
            answer(accepted,
                    accepted
                            ? "received"
                            : "transferred completely, but not accepted by this member");
        } catch (IOException | RuntimeException e) {
            abort("cannot verify and store the snapshot: " + e);
            answer(false, "cannot verify and store the snapshot: " + e);
        }
    }

    private void abort(String reason) {
        SnapshotSink open = sink;
        sink = null;
        if (open != null) {
            LOG.log(System.Logger.Level.WARNING,
                    () -> "incoming snapshot aborted: " + reason + " peer="
                            + Long.toHexString(from));
            open.abort();
        }
    }
}
