// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import io.jangada.wal.internal.SegmentNames;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The segment files of a {@link Wal}. It opens them, writes batches to the last one, begins the next one, and deletes old ones. After a
 * failure it accepts nothing more. Belongs to the log's thread, which it blocks.
 */
final class Segments {
    private static final Logger LOGGER = System.getLogger(Wal.class.getName());
    /** The size of the first segment. A new member waits until it is allocated. */
    private static final long FIRST_SEGMENT_BYTES = 8L << 20;
    /**
     * A segment is at least this many times as large as its checkpoint. Otherwise, the checkpoint of very many groups would fill the
     * segment, and each force would begin another one.
     */
    private static final long CHECKPOINTS_PER_SEGMENT = 4;

    private final Disk disk;
    private final Path directory;
    private final WalConfig config;
    private final DirectoryLock lock;
    private final SegmentPreparer preparer;
    private final LogContent content;
    private final SpacePlanner planner;
    private final boolean isNew;
    private final long cutBytes;
    private ActiveSegment active;
    private long nextBatch;
    private boolean lastBatchIsEmpty;
    private long writtenBytes;
    /** Whether the last write found no room, and may have written a part of the batch. */
    private boolean waitsForRoom;
    /**
     * Whether the next segment may already have its name. Its header tells where the active segment
     * ends, so the log must write nothing more to the active one.
     */
    private boolean mustRoll;
    private @Nullable IOException failure;
    private boolean closed;

    private Segments(Disk disk, WalConfig config, DirectoryLock lock, SegmentPreparer preparer,
            LogReader found, boolean isNew) {
        this.disk = disk;
        this.directory = preparer.directory();
        this.config = config;
        this.lock = lock;
        this.preparer = preparer;
        this.active = found.active();
        this.nextBatch = found.nextBatch();
        this.lastBatchIsEmpty = found.lastBatchIsEmpty();
        this.mustRoll = found.hasUnusedSegment();
        this.content = found.content();
        this.planner = new SpacePlanner(content, config.segmentBytes());
        this.cutBytes = found.cutBytes();
        this.isNew = isNew;
    }

    /** See {@link Wal#openLazily}. */
    static Segments open(Disk disk, Path directory, WalConfig config, WalIdentity identity,
            Executor background) throws IOException {
        disk.createDirectories(directory);
        DirectoryLock lock = disk.lock(directory);
        boolean opened = false;
        try {
            protect(disk, directory);
            var preparer = new SegmentPreparer(disk, directory, config.segmentBytes(), background);
            try (LogReader found = LogReader.read(disk, directory, config, identity)) {
                preparer.discard();
                boolean isNew = found.isEmpty();
                if (isNew) {
                    var header = new SegmentHeader(SegmentHeader.VERSION, identity,
                            found.nextSequence(), 0, 1,
                            Math.min(config.segmentBytes(), FIRST_SEGMENT_BYTES));
                    try (var first = new SegmentDraft(disk, preparer, header)) {
                        first.write(new BatchBuffer());
                        found.begin(first.name());
                    }
                } else {
                    found.cut();
                }
                var segments = new Segments(disk, config, lock, preparer, found, isNew);
                segments.leaveOldFormat();
                found.keepActiveOpen();
                opened = true;
                return segments;
            }
        } finally {
            if (!opened) {
                lock.close();
            }
        }
    }

    private static void protect(Disk disk, Path directory) throws IOException {
        for (String name : disk.list(directory)) {
            if (name.contains(SegmentNames.SUFFIX)) { // This includes segments of damaged logs.
                disk.protect(directory.resolve(name));
            }
        }
    }

    LogContent content() {
        return content;
    }

    SpacePlanner planner() {
        return planner;
    }

    boolean isNew() {
        return isNew;
    }

    long cutBytes() {
        return cutBytes;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** The format of records in the segment in use. */
    RecordFormat format() {
        return active.format();
    }

    /** Makes {@code buffer} durable and clears it: see {@link Wal#force}. */
    void write(BatchBuffer buffer) throws WalException {
        waitsForRoom = true;
        if (!buffer.isSealed() && !fitsActiveSegment(buffer)) {
            roll(planner.chooseCopies(), buffer);
        }
        writeBatch(buffer);
        waitsForRoom = false;
        preparer.keepPace((double) active.end() / active.fileBytes());
    }

    /** See {@link Wal#isLow}. */
    boolean isLow() {
        return active.end() > active.fileBytes() / 2 && preparer.isFull();
    }

    /** See {@link Wal#purge}. */
    void purge() throws WalException {
        deleteUnneeded();
        long beforeBytes = Long.MAX_VALUE;
        while (!waitsForRoom && content.closedBytes() < beforeBytes && planner.areCopiesOverdue()) {
            beforeBytes = content.closedBytes();
            rollIfThereIsRoom(planner.chooseCopies());
            deleteUnneeded();
        }
        planner.askGroups();
    }

    private void deleteUnneeded() throws WalFailedException {
        try {
            planner.takeDeletions().forEach(segment -> preparer.remove(segment.path()));
            preparer.checkRemoved();
        } catch (IOException e) {
            throw failed("deleting old segments in " + directory, e);
        }
    }

    /** Drops the records in {@code buffer}, and closes the files: see {@link Wal#close}. */
    void close(BatchBuffer buffer) throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        buffer.clear();
        try {
            if (failure == null) {
                preparer.discard();
                if (!waitsForRoom) {
                    endCleanly(buffer);
                }
            } else {
                preparer.abandon();
            }
        } finally {
            try {
                active.file().close();
            } finally {
                lock.close();
            }
        }
    }

    private void endCleanly(BatchBuffer buffer) throws WalFailedException {
        buffer.padding(active.format());
        if (!lastBatchIsEmpty && fitsActiveSegment(buffer)) {
            try {
                writeBatch(buffer);
            } catch (WalFullException _) {
                // The next start cuts an incomplete empty batch.
            }
        }
    }

    /** Whether the active segment can take the buffered records. */
    private boolean fitsActiveSegment(BatchBuffer buffer) {
        return !mustRoll && active.end() + buffer.sealedBytes() <= active.fileBytes();
    }

    /*
     * After a full disk, this method writes the whole batch again, with the same bytes. So each
     * sector has either its old or its new content, whatever an earlier attempt wrote. And the next
     * force covers the sectors that a failed force has dropped.
     */
    private void writeBatch(BatchBuffer buffer) throws WalFailedException, WalFullException {
        int bytes = buffer.seal(active.format(), active.end(), nextBatch).remaining();
        ByteBuffer batch = buffer.withBlanks(active.format(), active.end(), active.fileBytes());
        long end = active.end() + bytes;
        try {
            active.file().write(batch, active.end());
            active.file().force();
        } catch (DiskFullException e) {
            throw new WalFullException("not enough free space to write the log in " + directory, e);
        } catch (IOException e) {
            throw failed("writing to " + active.path() + " at byte " + active.end(), e);
        }
        buffer.replay(content, active.segment(), active.end());
        active = active.endingAt(end);
        writtenBytes += bytes;
        nextBatch++;
        lastBatchIsEmpty = false;
        buffer.clear();
    }

    /** Continues in a segment with the current format, if there is room for one. */
    private void leaveOldFormat() throws WalException {
        if (active.header().version() < SegmentHeader.VERSION) {
            rollIfThereIsRoom(Rewrite.NONE);
        }
    }

    private void rollIfThereIsRoom(Rewrite rewrite) throws WalException {
        try {
            roll(rewrite, new BatchBuffer());
        } catch (WalFullException _) {
            // The next force tries again, if the old segment cannot take its batch.
        }
    }

    /** Begins the next segment, with room for {@code buffer}. */
    private void roll(Rewrite rewrite, BatchBuffer buffer) throws WalException {
        try {
            try {
                beginSegment(rewrite, buffer);
            } catch (DiskFullException | Rewrite.UnreadableException notCopied) {
                if (rewrite.groups().isEmpty()) {
                    throw notCopied;
                }
                LOGGER.log(Level.WARNING,
                        "old entries not rewritten, the log keeps their segments: "
                                + notCopied.getMessage()
                                + " hint=\"old WAL files cannot be deleted until their remaining entries are copied"
                                + " to a new one; check the disk and its free space\"");
                if (notCopied instanceof DiskFullException) {
                    planner.lackedRoom();
                } else {
                    planner.failedToRead(rewrite);
                }
                beginSegment(Rewrite.NONE, buffer);
            }
        } catch (DiskFullException e) {
            throw new WalFullException(
                    "not enough free space for the next log segment in " + directory, e);
        } catch (IOException e) {
            throw failed("creating a log segment in " + directory, e);
        }
    }

    private void beginSegment(Rewrite rewrite, BatchBuffer buffer) throws IOException {
        BatchBuffer checkpoint = new BatchBuffer();
        for (StoredGroup group : content.groups()) {
            if (!group.isEmpty()) {
                checkpoint.mark(group.group(), group.mark(), active.format());
                checkpoint.hardState(group.group(), group.hardState(), group.lastIndex(),
                        active.format());
            }
        }
        long needed = SegmentHeader.BYTES + rewrite.bytes() + checkpoint.sealedBytes()
                + buffer.sealedBytes();
        long usual = Math.max(config.segmentBytes(),
                CHECKPOINTS_PER_SEGMENT * checkpoint.sealedBytes());
        var header = new SegmentHeader(SegmentHeader.VERSION, active.header().identity(),
                active.header().sequence() + 1, active.end(), nextBatch,
                Math.max(needed, usual));
        try (var draft = new SegmentDraft(disk, preparer, header)) {
            mustRoll = true;
            LogContent copies = new LogContent(disk);
            draft.write(checkpoint);
            try (var old = new SegmentCursor(disk, SegmentCursor.WINDOW_BYTES_MAX)) {
                rewrite.writeTo(draft, old, copies);
            }
            ActiveSegment next = draft.name();
            active.file().close();
            content.endSegment(active.segment());
            content.rewritten(copies);
            active = next;
            nextBatch = draft.nextBatch();
            mustRoll = false;
        }
    }

    void checkAlive() throws WalFailedException {
        if (failure != null) {
            throw new WalFailedException("the log in " + directory
                    + " is unusable after an earlier failure; check the disk and restart the member",
                    failure);
        }
        if (closed) {
            throw new IllegalStateException("the log in " + directory + " is closed");
        }
    }

    /** Writes nothing more from now on. */
    void fail(IOException cause) {
        failure = cause;
    }

    private WalFailedException failed(String attempt, IOException cause) {
        fail(cause);
        return new WalFailedException(attempt + " failed: " + cause.getMessage()
                + "; the member must stop. Check the disk before you restart it", cause);
    }
}
