// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.mvcc.ReadView;
import io.jangada.server.config.Versions;
import io.jangada.server.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup that is sent to a client. First it is written to a file, so that the view of the store is open only as long as the disk needs.
 * Then the file is sent in parts, each when the client has room for it. The SHA-256 comes last.
 *
 * <p>The file is in the data directory. If the system allows it, its name is deleted as soon as the file is open, so that it disappears
 * even if the client or this process ends. A client that reads nothing for the stall timeout is cut off. Runs on the threads of its
 * {@link SnapshotStreams}, one task at a time.
 */
final class SnapshotStream {
    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotStream.class);
    private static final int PART_BYTES = 64 << 10;

    private final SnapshotStreams all;
    private final ServerCallStreamObserver<SnapshotResponse> out;
    private final Ticket ticket = Ticket.current();
    private final Runnable reset;
    private final long stallNanos;
    private final MessageDigest digest = SnapshotFile.sha256();
    /** The calls of {@link #pump} that are not handled yet; above 0 while a task runs. */
    private final AtomicInteger calls = new AtomicInteger();
    private @Nullable FileChannel file;
    private long bytes;
    private long sent;
    /** The time at which the last part was sent, or the file was finished. */
    private long sentNanos;
    /** The repeated check whether the client still reads; null until the file is finished. */
    private @Nullable Future<?> stallCheck;
    private boolean over;
    /** Also true if this member has ended the call, which the stream itself does not report. */
    private volatile boolean cancelled;
    private boolean closed;
    /** Whether it is this backup's turn. The thread that gives the turn writes it; the backup threads read it. */
    private volatile boolean hasTurn;

    /**
     * A new backup. Must be called while the call starts.
     *
     * @param all learns when the backup is over
     * @param reset resets the stream, if that is possible
     */
    SnapshotStream(SnapshotStreams all, ServerCallStreamObserver<SnapshotResponse> out,
            Runnable reset) {
        this.all = all;
        this.out = out;
        this.reset = reset;
        this.stallNanos = all.member().config().limits().stallTimeout().toNanos();
    }

    /** Registers the handlers for the client's events. Must be called while the call starts. */
    void start() {
        out.setOnCancelHandler(() -> {
            cancelled = true;
            pump();
        });
        out.setOnReadyHandler(this::pump);
    }

    /** Starts the backup when it is its turn. Does not block. */
    void begin() {
        // The backup has one part in memory at a time. It keeps the turn for that until its call ends.
        ticket.ask(Lane.LARGE_RESPONSES, PART_BYTES, all.threads(), memory -> {
            hasTurn = true;
            pump();
        });
    }

    private void pump() {
        if (calls.getAndIncrement() == 0) {
            try {
                all.threads().execute(this::run);
            } catch (RejectedExecutionException stopped) {
                fail(EtcdError.STOPPED.exception());
            }
        }
    }

    private void run() {
        int seen;
        do {
            seen = calls.get();
            try {
                send();
            } catch (IOException | RuntimeException | LinkageError | VirtualMachineError failed) { // After any failure, the next backup gets the turn.
                failed(failed);
            }
        } while (calls.addAndGet(-seen) != 0);
    }

    private void send() throws IOException {
        while (!over && hasTurn && !isUnwanted() && out.isReady()) {
            FileChannel open = file == null ? write() : file;
            if (sent < bytes) {
                part(open);
            } else {
                over = true;
                out.onNext(response(ByteString.copyFrom(digest.digest())));
                out.onCompleted();
                LOGGER.info("snapshot sent bytes={}", bytes);
            }
        }
        if (!over && all.isClosed()) {
            fail(EtcdError.STOPPED.exception());
        } else if (over || cancelled) {
            close();
        } else if (file != null && stallNanos > 0
                && System.nanoTime() - sentNanos >= stallNanos) {
            cut();
        }
    }

    /* The reset drops the parts that wait for the client. Calls without a client port cannot be reset, and get the error instead. */
    private void cut() {
        LOGGER.warn("snapshot not sent: the client does not read it bytes={} of={}", sent, bytes);
        reset.run();
        fail(EtcdError.TIMEOUT.exception());
    }

    private boolean isUnwanted() {
        return cancelled || all.isClosed();
    }

    private FileChannel write() throws IOException {
        Path directory = all.member().config().dataDir().resolve("member");
        Path path = Files.createTempFile(directory, "backup-", ".tmp");
        FileChannel made = FileChannel.open(path, StandardOpenOption.READ,
                StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        file = made;
        try (ReadView view = all.member().store().view()) {
            bytes = BackupWriter.write(view, this::isUnwanted,
                    () -> new FileDisk().freeBytes(directory), made);
        }
        sentNanos = System.nanoTime();
        if (stallNanos > 0) {
            stallCheck = all.threads().scheduleWithFixedDelay(this::pump, stallNanos, stallNanos,
                    TimeUnit.NANOSECONDS);
        }
        return made;
    }

    private void part(FileChannel from) throws IOException {
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(PART_BYTES, bytes - sent));
        while (part.hasRemaining()) {
            if (from.read(part, sent + part.position()) < 0) {
                throw new IOException("the file ends at " + (sent + part.position()) + " of "
                        + bytes + " bytes");
            }
        }
        sent += part.flip().remaining();
        sentNanos = System.nanoTime();
        digest.update(part.duplicate());
        out.onNext(response(UnsafeByteOperations.unsafeWrap(part)));
    }

    private SnapshotResponse response(ByteString blob) {
        return SnapshotResponse.newBuilder().setRemainingBytes(bytes - sent).setBlob(blob)
                .setVersion(Versions.STORAGE).build();
    }

    private void failed(Throwable failure) {
        if (isUnwanted()) {
            fail(EtcdError.STOPPED.exception());
        } else {
            LOGGER.warn("snapshot not sent", failure);
            fail(Status.INTERNAL.withDescription("snapshot: " + failure.getMessage())
                    .asRuntimeException());
        }
    }

    private void fail(StatusRuntimeException why) {
        close();
        if (!over) {
            over = true;
            out.onError(why);
        }
    }

    private void close() {
        over = over || cancelled;
        if (closed) {
            return;
        }
        closed = true;
        Future<?> pending = stallCheck;
        if (pending != null) {
            pending.cancel(false);
        }
        FileChannel open = file;
        if (open != null) {
            try {
                open.close();
            } catch (IOException failed) {
                LOGGER.warn("temporary file of a snapshot not closed", failed);
            }
        }
        all.ended(this);
    }
}
