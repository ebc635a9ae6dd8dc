// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Reads the batches of one segment, and distinguishes an incomplete tail from damage. For one
 * thread.
 *
 * <p>A batch is valid if its commit record and all records before it are valid. If the reader finds
 * something else in place of a batch, there are three cases:
 * <ol>
 * <li>The segment has a record of a later batch, or there is a later segment. Each batch is written
 * only after the force of the previous one has returned. So the invalid batch may have been
 * acknowledged: this is damage.
 * <li>It is the last batch. If the machine crashes during the write, each sector has either its new
 * content or its old one, which is {@linkplain Blank blank} in new segments and after a cut. So the
 * write was incomplete if the invalid record has a blank sector, or if the batch has more blank
 * sectors than its commit record counts. Such a batch was never acknowledged, and the reader may
 * cut it.
 * <li>Otherwise, all sectors were written, and one has changed since: this is damage.
 * </ol>
 *
 * <p>Two kinds of damage look like an incomplete write. One is a sector of the very last batch
 * whose write the disk has acknowledged but never performed. The other is a sector in a segment of
 * version 1, whose blanks are zeros, that the disk has zeroed after the force. To limit this risk
 * to crashes, a clean stop writes an empty batch that is longer than a sector, if the segment has
 * room for it.
 */
final class SegmentScan {
    private static final int WINDOW_BYTES = 1 << 20;

    private final Segment segment;
    private final SegmentReader reader;
    private final RecordFormat format;
    private final int recordBytesMax;
    private final LogContent content;
    private long lastBatchStart = SegmentHeader.BYTES;
    private long at;
    private long nextBatch;
    private boolean lastIsEmpty;
    private long lastFilledBatch;

    SegmentScan(DiskFile file, Segment segment, int recordBytesMax, LogContent content)
            throws IOException {
        SegmentHeader header = segment.header();
        this.segment = segment;
        this.reader = new SegmentReader(file, segment.path(), header.blank(), WINDOW_BYTES);
        this.format = header.format();
        this.recordBytesMax = recordBytesMax;
        this.content = content;
        this.at = SegmentHeader.BYTES;
        this.nextBatch = header.firstBatch();
    }

    /** The end of the last valid batch. */
    long end() {
        return at;
    }

    /** The start of the last valid batch. */
    long lastBatchStart() {
        return lastBatchStart;
    }

    long nextBatch() {
        return nextBatch;
    }

    /** Whether the last batch only has padding. */
    boolean lastIsEmpty() {
        return lastIsEmpty;
    }

    /** The number of the last batch that has more than padding; 0 if there is none. */
    long lastFilledBatch() {
        return lastFilledBatch;
    }

    /** Whether a record begins at {@link #end}. */
    boolean continues() throws IOException {
        if (at + RecordFormat.HEADER_BYTES > reader.bytes()) {
            return false;
        }
        int i = reader.load(at, RecordFormat.HEADER_BYTES);
        return format.headerIsValid(reader.window(), i, at);
    }

    /** Reads a segment that is followed by {@code next}, whose header tells where this one ends. */
    void readClosed(SegmentHeader next) throws IOException {
        while (at < next.previousEnd()) {
            if (readBatch() instanceof Batch.Damaged damaged) {
                throw corrupt(damaged.from(), damaged.found());
            }
        }
        if (at != next.previousEnd() || nextBatch != next.firstBatch()) {
            throw corrupt(at,
                    "the segment does not end where the header of the next segment says: expected the end at byte "
                            + next.previousEnd() + ", before batch "
                            + next.firstBatch());
        }
    }

    /**
     * Reads the last segment.
     *
     * @return the number of bytes after {@link #end} that were never acknowledged and must be
     *     cut
     */
    long readLast() throws IOException {
        while (true) {
            switch (readBatch()) {
                case Batch.Complete _ -> {
                }
                case Batch.Damaged damaged -> {
                    long contentEnd = reader.contentEnd(at);
                    checkTorn(damaged, contentEnd);
                    return contentEnd - at;
                }
            }
        }
    }

    private sealed interface Batch {
        record Complete() implements Batch {}

        /** The record in [from, to) is invalid. */
        record Damaged(long from, long to, String found) implements Batch {}
    }

    private Batch readBatch() throws IOException {
        long start = at;
        long records = 0;
        boolean isEmpty = true;
        long position = start;
        while (true) {
            long bodyAt = position + RecordFormat.HEADER_BYTES;
            if (bodyAt > reader.bytes()) {
                return new Batch.Damaged(position, bodyAt,
                        "the file ends in the middle of a record");
            }
            int i = reader.load(position, RecordFormat.HEADER_BYTES);
            ByteBuffer window = reader.window();
            if (!format.headerIsValid(window, i, position)) {
                return new Batch.Damaged(position, bodyAt,
                        "a record header of batch " + nextBatch + " is missing or invalid");
            }
            checkHeader(window, i, position);
            byte type = window.get(i + RecordFormat.TYPE_AT);
            if (type == RecordFormat.COMMIT) {
                checkCommit(window, i, position, start, records);
                replay(start, position);
                content.endBatch();
                lastBatchStart = start;
                at = bodyAt;
                lastFilledBatch = isEmpty ? lastFilledBatch : nextBatch;
                nextBatch++;
                lastIsEmpty = isEmpty;
                return new Batch.Complete();
            }
            long next = bodyAt + RecordFormat.padded(window.getInt(i + RecordFormat.BODY_BYTES_AT));
            if (!bodyIsValid(position, next)) {
                return new Batch.Damaged(position, next,
                        "the body of a record of batch " + nextBatch
                                + " does not match its checksum");
            }
            isEmpty &= type == RecordFormat.PADDING;
            records++;
            position = next;
        }
    }

    /**
     * Checks the fields of a header whose checksum is valid. This program wrote it, so the fields
     * must make sense.
     */
    private void checkHeader(ByteBuffer window, int i, long position) throws WalCorruptException {
        long batch = window.getLong(i + RecordFormat.BATCH_AT);
        int bodyBytes = window.getInt(i + RecordFormat.BODY_BYTES_AT);
        byte type = window.get(i + RecordFormat.TYPE_AT);
        if (batch != nextBatch) {
            throw corrupt(position,
                    "a record belongs to batch " + batch + ", but batch " + nextBatch
                            + " was expected");
        }
        if (type < RecordFormat.ENTRY || type > RecordFormat.RESET) {
            throw corrupt(position, "a record has the unknown type " + type);
        }
        if (bodyBytes < 0 || bodyBytes > recordBytesMax) {
            throw corrupt(position, "a record has a length of " + bodyBytes
                    + " bytes, but the limit is " + recordBytesMax);
        }
        if (position + BatchBuffer.recordBytes(bodyBytes) > reader.bytes()) {
            throw corrupt(position,
                    "a record of " + bodyBytes + " bytes extends beyond the end of the file");
        }
    }

    private void checkCommit(ByteBuffer window, int i, long position, long start, long records)
            throws WalCorruptException {
        if (window.getLong(i + RecordFormat.INDEX_AT) != start
                || window.getLong(i + RecordFormat.GROUP_AT) != records) {
            throw corrupt(position, "the end marker of batch " + nextBatch + " does not match its "
                    + records + " records, which start at byte " + start);
        }
    }

    private boolean bodyIsValid(long position, long next) throws IOException {
        int i = reader.load(position, (int) (next - position));
        ByteBuffer window = reader.window();
        int bodyBytes = (int) (next - position) - RecordFormat.HEADER_BYTES;
        return window.getInt(i + RecordFormat.BODY_CRC_AT) == format.bodyChecksum(window,
                i + RecordFormat.HEADER_BYTES, bodyBytes);
    }

    private void replay(long start, long commitAt) throws IOException {
        long position = start;
        while (position < commitAt) {
            int i = reader.load(position, RecordFormat.HEADER_BYTES);
            int bodyBytes = reader.window().getInt(i + RecordFormat.BODY_BYTES_AT);
            i = reader.load(position, (int) BatchBuffer.recordBytes(bodyBytes));
            if (!content.replay(reader.window(), i, segment, position)) {
                throw corrupt(position, "the record's body is invalid");
            }
            position += BatchBuffer.recordBytes(bodyBytes);
        }
    }

    /** Returns only if the damage must come from an incomplete write during a crash. */
    private void checkTorn(Batch.Damaged damaged, long contentEnd) throws IOException {
        long start = at;
        long commitAt = -1;
        long scanned = damaged.from();
        while (scanned < contentEnd && scanned + RecordFormat.HEADER_BYTES <= reader.bytes()) {
            if (scanned % RecordFormat.SECTOR_BYTES == 0 && reader.sectorIsBlank(start, scanned)) {
                scanned += RecordFormat.SECTOR_BYTES; // No header begins in a blank sector.
                continue;
            }
            int i = reader.load(scanned, RecordFormat.HEADER_BYTES);
            ByteBuffer window = reader.window();
            long batch = window.getLong(i + RecordFormat.BATCH_AT);
            if (isPlausible(batch) && format.headerIsValid(window, i, scanned)) {
                if (batch > nextBatch) {
                    throw corrupt(damaged.from(),
                            damaged.found() + "; this is not a torn write, because batch " + batch
                                    + " was written after it, at byte " + scanned);
                }
                if (window.get(i + RecordFormat.TYPE_AT) == RecordFormat.COMMIT) {
                    commitAt = scanned;
                }
            }
            scanned += RecordFormat.ALIGNMENT;
        }
        boolean lost = commitAt < 0
                ? lostWithoutCommit(damaged, start)
                : lostBefore(commitAt, start);
        if (!lost) {
            throw corrupt(damaged.from(),
                    damaged.found()
                            + "; this is not a torn write, because all of its sectors were written");
        }
    }

    private boolean lostBefore(long commitAt, long start) throws IOException {
        int i = reader.load(commitAt, RecordFormat.HEADER_BYTES);
        long written = reader.window().getLong(i + RecordFormat.TERM_AT);
        return reader.blankSectors(start, commitAt + RecordFormat.HEADER_BYTES) > written;
    }

    private boolean lostWithoutCommit(Batch.Damaged damaged, long start) throws IOException {
        boolean noRoom = start + RecordFormat.HEADER_BYTES > reader.bytes();
        boolean nothingWritten = damaged.from() == start && reader.isBlank(start,
                (int) Math.min(reader.bytes() - start, RecordFormat.HEADER_BYTES));
        return noRoom || nothingWritten
                || reader.touchesBlankSector(start, damaged.from(), damaged.to());
    }

    private boolean isPlausible(long batch) {
        return batch >= nextBatch
                && batch - nextBatch <= reader.bytes() / RecordFormat.HEADER_BYTES;
    }

    private WalCorruptException corrupt(long offset, String found) {
        return new WalCorruptException(path(), offset, found);
    }

    private Path path() {
        return reader.path();
    }
}
