// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Creates the next segment file in advance under a temporary name, so that the log need not wait
 * for it. It fills the file with blanks, in forced steps, so that a force of the log waits for at most one of them.
 *
 * <p>It fills a new file without a pause, because that reserves the space. If a segment is no longer needed, it reuses that file, and
 * fills it at the pace of the log. Each step then follows a force of the log, and uses the disk while the next batch forms.
 *
 * <p>Belongs to the log's thread. Only the work on the files runs in the background, one task after the other,
 * and returns its results through futures.
 */
final class SegmentPreparer {
    private static final Logger LOGGER = System.getLogger(SegmentPreparer.class.getName());
    static final String TEMPORARY = "next.tmp";
    static final String SPARE = "spare.tmp";
    /**
     * Writing this amount takes about as long as a small write. Larger steps would delay the log.
     */
    private static final int STEP_BYTES = 128 << 10;
    /** The steps in a reused file grow with the log's batches, up to this size. */
    private static final int STEP_BYTES_MAX = 1 << 20;
    /** The used share of the active segment from which the next one is prepared. A rarely used log should have only one segment. */
    private static final double BEGIN_SHARE = 1.0 / 16;
    /** The used share of the active segment at which a reused file should be ready. */
    private static final double READY_SHARE = 7.0 / 8;

    private final Disk disk;
    private final Path directory;
    private final Path path;
    private final long segmentBytes;
    private final Executor background;
    private final Queue<Runnable> work = new ConcurrentLinkedQueue<>();
    /** The segments to delete, the oldest first. Only background tasks use this. */
    private final Deque<Path> unneeded = new ArrayDeque<>();
    /** Held by the thread that runs the tasks. */
    private final Lock working = new ReentrantLock();
    /**
     * Whether the log waits for the file. Then there is nothing else to force, and the file is
     * forced once.
     */
    private volatile boolean awaited;
    private @Nullable CompletableFuture<BlankFile> prepared;
    /** Completes when the last removal has ended. */
    private CompletableFuture<@Nullable Void> removed = CompletableFuture.completedFuture(null);
    /** Whether there is a file to reuse. */
    private boolean hasSpare;
    /** Whether the disk was full at the last completed attempt. */
    private boolean full;

    SegmentPreparer(Disk disk, Path directory, long segmentBytes, Executor background) {
        this.disk = disk;
        this.directory = directory;
        this.path = directory.resolve(TEMPORARY);
        this.segmentBytes = segmentBytes;
        this.background = background;
    }

    Path directory() {
        return directory;
    }

    Path path() {
        return path;
    }

    /**
     * Deletes a segment that is no longer needed, durably and before any later one; or keeps its
     * file for reuse.
     */
    void remove(Path segment) {
        if (hasSpare) {
            prepare(); // If this takes the spare file, the segment becomes the next spare.
        }
        boolean keeps = !hasSpare;
        hasSpare = true;
        CompletableFuture<@Nullable Void> before = removed;
        removed = begin(() -> {
            if (before.isCompletedExceptionally()) {
                // A later segment must not be deleted before an earlier one.
                throw new IOException(before.exceptionNow().getMessage(), before.exceptionNow());
            }
            unneeded.add(segment);
            removeUnneeded(keeps);
            return null;
        });
    }

    /*
     * Deletes the segments in their order. If a full disk prevents a deletion, the segment is
     * deleted before the next one.
     */
    private void removeUnneeded(boolean keeps) throws IOException {
        try {
            while (!unneeded.isEmpty()) {
                Path oldest = unneeded.getFirst();
                boolean isGone = !disk.exists(oldest); // Its deletion may not be durable yet.
                if (!isGone && !(keeps && isKept(oldest))) {
                    disk.delete(oldest);
                }
                disk.syncDirectory(directory);
                unneeded.removeFirst();
            }
        } catch (DiskFullException noRoom) {
            LOGGER.log(Level.DEBUG,
                    "cannot delete an old log segment because the disk is full; retrying later",
                    noRoom);
        } catch (IOException failed) {
            throw new IOException("cannot delete " + unneeded.getFirst().getFileName() + ": "
                    + reason(failed), failed);
        }
    }

    /* The message of a denial is only the file's name. */
    private static String reason(IOException failed) {
        return failed instanceof AccessDeniedException
                ? "permission denied"
                : String.valueOf(failed.getMessage());
    }

    private boolean isKept(Path segment) throws IOException {
        try {
            disk.rename(segment, directory.resolve(SPARE));
            return true;
        } catch (DiskFullException _) {
            return false;
        }
    }

    /**
     * Throws if the deletion of a segment is already known to have failed.
     *
     * @throws IOException the reason
     */
    void checkRemoved() throws IOException {
        if (removed.isCompletedExceptionally()) {
            throw new IOException(removed.exceptionNow().getMessage(), removed.exceptionNow());
        }
    }

    /** Begins the work that is due after a force, if the log has used {@code usedShare} of the active segment, from 0 to 1. */
    void keepPace(double usedShare) {
        if (usedShare > BEGIN_SHARE) {
            prepare();
            double dueShare = (usedShare - BEGIN_SHARE) / (READY_SHARE - BEGIN_SHARE);
            maybeFillTo((long) (Math.min(1, dueShare) * segmentBytes));
        }
    }

    /** Begins to create the file, if that has not begun. */
    private void prepare() {
        if (prepared == null) {
            boolean reuses = hasSpare;
            hasSpare = false;
            prepared = begin(() -> reuses ? reuse() : allocate(segmentBytes, STEP_BYTES));
        }
    }

    /** Begins to fill the file up to {@code end}, unless its last task still runs or has failed. */
    private void maybeFillTo(long end) {
        if (prepared != null && prepared.state() == Future.State.SUCCESS) {
            BlankFile file = prepared.join();
            long dueBytes = end - file.filledBytes();
            if (dueBytes > 0) {
                int stepBytes = Math.clamp(dueBytes, STEP_BYTES, STEP_BYTES_MAX);
                prepared = begin(() -> fillTo(file, end, stepBytes));
            }
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> begin(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        work.add(() -> {
            try {
                result.complete(task.call());
            } catch (Exception e) { // The log gets every failure through the future.
                result.completeExceptionally(e);
            }
        });
        background.execute(this::workOff);
        return result;
    }

    /** Runs the tasks that have not begun, and waits for the running one. Any thread. */
    private void workOff() {
        working.lock();
        try {
            for (Runnable next = work.poll(); next != null; next = work.poll()) {
                next.run();
            }
        } finally {
            working.unlock();
        }
    }

    /**
     * Whether the disk was full at the last completed attempt. If so, this also begins a new attempt. The first failure may be old, so it
     * counts only if it happens again at once.
     */
    boolean isFull() {
        if (!full && hasLackedRoom()) {
            prepared = null;
            prepare();
            awaitWork();
        }
        CompletableFuture<BlankFile> tried = prepared;
        if (tried == null || !tried.isDone()) {
            return full;
        }
        full = hasLackedRoom();
        if (tried.isCompletedExceptionally()) {
            prepared = null;
            prepare();
        }
        return full;
    }

    private boolean hasLackedRoom() {
        return prepared != null && prepared.state() == Future.State.FAILED
                && prepared.exceptionNow() instanceof DiskFullException;
    }

    private void awaitWork() {
        awaited = true;
        workOff();
        awaited = false;
    }

    /**
     * Returns a {@linkplain Blank blank} file of at least {@code bytes}, which is durable except
     * for its name. Creates the file now if it is not ready.
     *
     * @throws DiskFullException if there is no room; no file is left behind
     */
    DiskFile take(long bytes) throws IOException {
        boolean fits = bytes <= segmentBytes;
        if (fits) {
            awaitWork();
            maybeFillTo(segmentBytes);
        }
        BlankFile file = takePrepared();
        if (file != null && fits) {
            return file.take();
        }
        if (file != null) {
            file.close();
        }
        return allocate(bytes, bytes).take();
    }

    /** Gives up the prepared file, or the one in preparation, without waiting. */
    void abandon() {
        CompletableFuture<BlankFile> left = prepared;
        if (left != null) {
            CompletableFuture<?> _ = left.thenAccept(SegmentPreparer::close);
        }
    }

    private static void close(BlankFile file) {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the running task, and deletes a prepared file that was not used. */
    void discard() throws IOException {
        BlankFile file = takePrepared();
        if (file != null) {
            file.close();
        }
        hasSpare = false;
        try {
            disk.delete(path);
            disk.delete(directory.resolve(SPARE));
        } catch (DiskFullException noRoom) {
            LOGGER.log(Level.DEBUG,
                    "cannot delete temporary log files because the disk is full; the next start deletes them",
                    noRoom);
        }
    }

    /**
     * Null if nothing was prepared or the preparation failed. The file has no valuable data then,
     * and is created again.
     */
    private @Nullable BlankFile takePrepared() {
        CompletableFuture<BlankFile> waiting = prepared;
        prepared = null;
        full = false;
        awaitWork();
        return waiting == null || waiting.isCompletedExceptionally() ? null : waiting.join();
    }

    private BlankFile reuse() throws IOException {
        if (!disk.exists(directory.resolve(SPARE))) {
            return allocate(segmentBytes, STEP_BYTES); // There was no room to keep the file.
        }
        disk.rename(directory.resolve(SPARE), path);
        DiskFile file = disk.open(path);
        boolean fits = false;
        try {
            fits = file.bytes() == segmentBytes;
        } finally {
            if (!fits) {
                file.close();
            }
        }
        return fits
                ? fillTo(new BlankFile(file, segmentBytes), STEP_BYTES, STEP_BYTES)
                : allocate(segmentBytes, STEP_BYTES);
    }

    private BlankFile allocate(long bytes, long stepBytes) throws IOException {
        disk.delete(path);
        if (disk.freeBytes(directory) < bytes) {
            // This leaves the remaining space to other users of the disk.
            throw new DiskFullException("not enough free space for a log segment of " + bytes
                    + " bytes in " + directory);
        }
        try {
            return fillTo(new BlankFile(disk.create(path), bytes), bytes, stepBytes);
        } catch (DiskFullException full) {
            disk.delete(path);
            throw full;
        }
    }

    private BlankFile fillTo(BlankFile file, long end, long stepBytes) throws IOException {
        while (!file.isFilled() && file.filledBytes() < end) {
            file.fill(awaited ? end - file.filledBytes() : stepBytes);
        }
        return file;
    }
}
