// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.jangada.api.etcd.SnapshotResponse;
import io.jangada.mvcc.ReadView;
import io.jangada.server.config.Versions;
import io.jangada.server.internal.call.CallTransport;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.scheduler.Lane;
import io.jangada.server.internal.scheduler.Ticket;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup that is sent to a client, in {@link TwoPasses} over one view of the store. Each part waits until the client has room for it.
 * The SHA-256 comes last.
 *
 * <p>The view keeps the store from freeing space, so a client that reads nothing for the stall timeout is cut off. During its turn, a
 * backup has one thread of its {@link SnapshotStreams}. Other threads only wake that thread, or end a backup that has not begun.
 */
final class SnapshotStream {
    private static final Logger LOGGER = LoggerFactory.getLogger(SnapshotStream.class);
    private static final int PART_BYTES = 64 << 10;

    private final SnapshotStreams all;
    private final ServerCallStreamObserver<SnapshotResponse> out;
    private final Ticket ticket;
    private final CallTransport transport;
    private final long stallNanos;
    private final MessageDigest digest = SnapshotFile.sha256();
    /** Set by the one thread that ends this backup. */
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final Semaphore wakeUps = new Semaphore(0);
    private long sentBytes;
    /** Also true if this member has ended the call. The call's thread writes it; the backup's thread reads it. */
    private volatile boolean cancelled;

    /**
     * A new backup. Must be called while the call starts.
     *
     * @param all learns when the backup is over
     */
    SnapshotStream(SnapshotStreams all, RequestContext context,
            ServerCallStreamObserver<SnapshotResponse> out) {
        this.all = all;
        this.out = out;
        this.ticket = context.ticket();
        this.transport = Objects.requireNonNull(context.transport());
        Duration stallTimeout = all.member().config().limits().stallTimeout();
        this.stallNanos = stallTimeout.compareTo(Duration.ZERO) > 0
                ? stallTimeout.toNanos()
                : Long.MAX_VALUE;
    }

    /** Registers the handlers for the client's events. Must be called while the call starts. */
    void start() {
        out.setOnCancelHandler(() -> {
            cancelled = true;
            stop();
        });
        out.setOnReadyHandler(wakeUps::release);
    }

    /** Starts the backup when it is its turn. Does not block. */
    void begin() {
        // The backup has one part in memory at a time. It keeps the turn for that until its call ends.
        ticket.ask(Lane.LARGE_RESPONSES, PART_BYTES, all.threads(), _ -> {
            try {
                all.threads().execute(() -> endWith(this::run));
            } catch (RejectedExecutionException _) {
                stop();
            }
        });
    }

    /** Ends the backup after its call was cancelled, or the member has begun to stop. Does not block. */
    void stop() {
        wakeUps.release();
        endWith(() -> fail(EtcdError.STOPPED.exception()));
    }

    private void endWith(Runnable work) {
        if (isTaken.compareAndSet(false, true)) {
            try {
                work.run();
            } finally {
                all.ended(this);
            }
        }
    }

    private void run() {
        try {
            try (ReadView view = all.member().store().view()) {
                TwoPasses.stream(file -> BackupWriter.write(view, this::isUnwanted, file),
                        this::send);
            }
            out.onNext(response(ByteString.copyFrom(digest.digest()), 0));
            out.onCompleted();
            LOGGER.info("snapshot sent bytes={}", sentBytes);
        } catch (IOException | RuntimeException | LinkageError | VirtualMachineError failure) { // The client must learn of any failure.
            failed(failure);
        }
    }

    private void send(ByteString part, long remainingBytes) throws IOException {
        if (!awaitClient()) {
            LOGGER.warn(
                    "snapshot not sent: the client stopped reading it for longer than --client-stall-timeout"
                            + " bytes={} of={}",
                    sentBytes,
                    sentBytes + part.size() + remainingBytes);
            // The reset drops the parts that wait for the client.
            transport.reset();
            throw EtcdError.TIMEOUT.exception();
        }
        digest.update(part.asReadOnlyByteBuffer());
        sentBytes += part.size();
        out.onNext(response(part, remainingBytes));
    }

    /* Returns whether the client has made room within the stall timeout. */
    private boolean awaitClient() throws InterruptedIOException {
        long startNanos = System.nanoTime();
        wakeUps.drainPermits();
        try {
            while (!isUnwanted()) {
                if (out.isReady()) {
                    return true;
                }
                if (!wakeUps.tryAcquire(stallNanos - (System.nanoTime() - startNanos),
                        TimeUnit.NANOSECONDS)) {
                    return out.isReady();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new InterruptedIOException("the snapshot was cancelled");
    }

    private boolean isUnwanted() {
        return cancelled || all.isClosed();
    }

    private static SnapshotResponse response(ByteString blob, long remainingBytes) {
        return SnapshotResponse.newBuilder().setRemainingBytes(remainingBytes).setBlob(blob)
                .setVersion(Versions.STORAGE).build();
    }

    private void failed(Throwable failure) {
        if (isUnwanted()) {
            fail(EtcdError.STOPPED.exception());
        } else if (failure instanceof StatusRuntimeException known) {
            fail(known);
        } else {
            LOGGER.warn(
                    "snapshot not sent: the member failed to create or stream the backup that a client requested",
                    failure);
            fail(Status.INTERNAL.withDescription("snapshot: " + failure.getMessage())
                    .asRuntimeException());
        }
    }

    private void fail(StatusRuntimeException why) {
        if (!cancelled) {
            out.onError(why);
        }
    }
}
