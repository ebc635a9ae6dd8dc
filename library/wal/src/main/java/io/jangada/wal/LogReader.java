// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks all segments of a log without writing. Then prepares what {@link Wal#open}
 * needs. Belongs to the thread that opens the log.
 */
final class LogReader implements Closeable {
    private static final Logger LOGGER = System.getLogger(LogReader.class.getName());
    private static final int PIECE_BYTES = 1 << 16;

    private final Disk disk;
    private final Path directory;
    private final LogContent content;
    private @Nullable ActiveSegment active;
    private long nextSequence;
    private long nextBatch;
    private long lastBatchStart;
    private long cutBytes;
    private boolean lastBatchIsEmpty;
    private boolean hasUnusedSegment;
    private boolean keepsActiveOpen;

    private LogReader(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        content = new LogContent(disk);
    }

    static LogReader read(Disk disk, Path directory, WalConfig config, WalIdentity identity)
            throws IOException {
        LogReader reader = new LogReader(disk, directory);
        boolean read = false;
        try {
            reader.readSegments(SegmentRange.of(disk.list(directory)), config, identity);
            read = true;
            return reader;
        } finally {
            if (!read) {
                reader.close();
            }
        }
    }

    /** Whether there is no log yet. */
    boolean isEmpty() {
        return active == null;
    }

    LogContent content() {
        return content;
    }

    ActiveSegment active() {
        if (active == null) {
            throw new IllegalStateException(
                    "no write-ahead log was found in " + directory + "; check the path,"
                            + " and that its volume is mounted");
        }
        return active;
    }

    /**
     * The number of the next segment. It follows the last one of this log or of an earlier log in
     * the same directory.
     */
    long nextSequence() {
        return nextSequence;
    }

    long nextBatch() {
        return nextBatch;
    }

    long cutBytes() {
        return cutBytes;
    }

    boolean lastBatchIsEmpty() {
        return lastBatchIsEmpty;
    }

    /** Whether an unused segment follows the active one. The log must replace it before it writes. */
    boolean hasUnusedSegment() {
        return hasUnusedSegment;
    }

    /** Sets the first segment of a new log. */
    void begin(ActiveSegment first) {
        active = first;
        nextBatch = 2;
        lastBatchIsEmpty = true;
    }

    /**
     * Overwrites an incomplete tail with blanks, writes the last batch again, and forces both.
     * That batch may be readable but not durable, for two reasons. The process may have died before
     * its force. Or the force may have failed: the system then serves the batch from memory, but
     * never writes it. Earlier batches and the segments' names were durable before the last batch
     * was written. The name that stores the {@link SegmentRange} may not be, so this method stores
     * it again.
     */
    void cut() throws IOException {
        ActiveSegment segment = active();
        DiskFile file = segment.file();
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        for (long at = lastBatchStart; at < segment.end(); at += PIECE_BYTES) {
            file.read(piece.clear().limit((int) Math.min(PIECE_BYTES, segment.end() - at)), at);
            file.write(piece.flip(), at);
        }
        blank(segment, segment.end() + cutBytes);
        file.force();
        SegmentRange.endAt(disk, directory, segment.header().sequence());
    }

    /*
     * Skips the blocks that are already blank. They may be holes in the file, and a full disk has
     * no room to fill those.
     */
    private static void blank(ActiveSegment segment, long to) throws IOException {
        Blank blank = segment.format().blank();
        ByteBuffer block = ByteBuffer.allocate(RecordFormat.BLOCK_BYTES);
        ByteBuffer blanks = blank.bytes(RecordFormat.BLOCK_BYTES);
        int count;
        for (long at = segment.end(); at < to; at += count) {
            count = (int) Math.min(to - at,
                    RecordFormat.BLOCK_BYTES - at % RecordFormat.BLOCK_BYTES);
            segment.file().read(block.clear().limit(count), at);
            if (!blank.covers(block, 0, count)) {
                segment.file().write(blanks.clear().limit(count), at);
            }
        }
    }

    /** Leaves the active segment's file open when this reader closes. */
    void keepActiveOpen() {
        keepsActiveOpen = true;
    }

    @Override
    public void close() throws IOException {
        if (active != null && !keepsActiveOpen) {
            active.file().close();
        }
    }

    /**
     * Opens a segment that the log must have. If it is missing, or a link without a target, the log
     * is damaged. After any other error, the file may be intact.
     */
    private DiskFile open(Path segment) throws IOException {
        try {
            return disk.open(segment);
        } catch (NoSuchFileException _) {
            throw new WalCorruptException(segment, 0,
                    "the file is missing, but the log continues in it; if it is on an unmounted "
                            + "volume, mount that volume");
        }
    }

    private void readSegments(SegmentRange range, WalConfig config, WalIdentity identity)
            throws IOException {
        nextSequence = range.last() + 1;
        for (long sequence = range.first(); sequence <= range.last()
                && active == null; sequence++) {
            Path path = path(sequence);
            DiskFile file = open(path);
            boolean kept = false;
            try {
                SegmentHeader header = SegmentHeader.read(file, path, identity, sequence);
                Segment segment = new Segment(path, header);
                var scan = new SegmentScan(file, segment, config.recordBytesMax(), content);
                if (sequence < range.last()) {
                    SegmentHeader next = header(sequence + 1, identity);
                    scan.readClosed(next);
                    hasUnusedSegment = header.version() < next.version()
                            && wentOnInOldFormat(scan, next, config);
                }
                if (sequence == range.last() || hasUnusedSegment) {
                    readLast(scan, file, segment);
                    kept = true;
                } else {
                    content.endSegment(segment);
                }
            } finally {
                if (!kept) {
                    file.close();
                }
            }
        }
        if (active != null) {
            for (StoredGroup group : content.groups()) {
                group.check(active.path(), active.end(), path(range.first() - 1));
            }
        }
    }

    /*
     * Repairs a fault of an earlier release:
     *
     * 1. It gave the first segment of the new format its name, and then found the disk full.
     * 2. It went on in the old segment, behind the end that the new segment's header names.
     * 3. Its next start stopped reading at that end, and went on in the new segment.
     *
     * Before step 3, the old segment has the whole log. After it, the member has made new promises
     * without the dropped batches, and the two histories cannot be joined.
     */
    private boolean wentOnInOldFormat(SegmentScan old, SegmentHeader next, WalConfig config)
            throws IOException {
        if (!old.continues()) {
            return false;
        }
        Path path = path(next.sequence());
        if (next.sequence() + 1 == nextSequence) {
            try (DiskFile file = open(path)) {
                var scan = new SegmentScan(file, new Segment(path, next), config.recordBytesMax(),
                        new LogContent(disk));
                scan.readLast();
                if (scan.lastFilledBatch() <= next.firstBatch()) {
                    return true;
                }
            }
        }
        LOGGER.log(Level.WARNING, "an earlier release dropped writes when it changed the format of"
                + " the log on a full disk file={0} from-byte={1} hint=\"check the data for lost writes; see"
                + " docs/upgrading.md\"", path(next.sequence() - 1),
                Long.toString(old.end()));
        return false;
    }

    private void readLast(SegmentScan scan, DiskFile file, Segment segment) throws IOException {
        SegmentHeader header = segment.header();
        cutBytes = scan.readLast();
        if (scan.nextBatch() == header.firstBatch()) {
            throw new WalCorruptException(segment.path(), SegmentHeader.BYTES,
                    "the first batch of the segment is missing");
        }
        lastBatchStart = scan.lastBatchStart();
        nextBatch = scan.nextBatch();
        lastBatchIsEmpty = scan.lastIsEmpty();
        active = new ActiveSegment(segment, file, header.format(), scan.end());
    }

    private SegmentHeader header(long sequence, WalIdentity identity) throws IOException {
        Path path = path(sequence);
        try (DiskFile file = open(path)) {
            return SegmentHeader.read(file, path, identity, sequence);
        }
    }

    private Path path(long sequence) {
        return directory.resolve(SegmentHeader.fileName(sequence));
    }
}
