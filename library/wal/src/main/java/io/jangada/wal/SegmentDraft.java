// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Invariant;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A segment that has no name yet. No start sees it before {@link #name}, so all of its batches become durable in one atomic step. Belongs
 * to the log's thread.
 */
final class SegmentDraft implements Closeable {
    private final Disk disk;
    private final Path temporary;
    private final Segment segment;
    private final DiskFile file;
    private final RecordFormat format;
    private long end = SegmentHeader.BYTES;
    private long nextBatch;
    private boolean isNamed;

    /** Takes a blank file from {@code preparer}. */
    SegmentDraft(Disk disk, SegmentPreparer preparer, SegmentHeader header) throws IOException {
        this.disk = disk;
        temporary = preparer.path();
        segment = new Segment(
                preparer.directory().resolve(SegmentHeader.fileName(header.sequence())), header);
        format = header.format();
        nextBatch = header.firstBatch();
        file = preparer.take(header.fileBytes());
    }

    RecordFormat format() {
        return format;
    }

    long nextBatch() {
        return nextBatch;
    }

    /** Writes {@code batch}, and clears it. */
    void write(BatchBuffer batch) throws IOException {
        ByteBuffer sealed = batch.seal(format, end, nextBatch);
        int bytes = sealed.remaining();
        Invariant.check(end + bytes <= segment.header().fileBytes(),
                "a write needs a WAL segment of %s bytes, but the new segment has only %s",
                end + bytes,
                segment.header().fileBytes());
        file.write(sealed, end);
        end += bytes;
        nextBatch++;
        batch.clear();
    }

    /** Writes {@code batch}, gives its records to {@code content}, and clears it. */
    void write(BatchBuffer batch, LogContent content) throws IOException {
        ByteBuffer _ = batch.seal(format, end, nextBatch);
        batch.replay(content, segment, end);
        write(batch);
    }

    /**
     * Makes the segment durable, and then gives it its name. This replaces the segment of an earlier attempt. The log only uses the segment
     * after the directory's range file includes it. So the next start would notice if the segment were lost.
     */
    ActiveSegment name() throws IOException {
        Path directory = Objects.requireNonNull(segment.path().getParent());
        file.write(segment.header().encode(), 0);
        file.force();
        disk.rename(temporary, segment.path());
        disk.syncDirectory(directory);
        SegmentRange.endAt(disk, directory, segment.header().sequence());
        isNamed = true;
        return new ActiveSegment(segment, file, format, end);
    }

    /** Closes the file, unless it has become the active segment. */
    @Override
    public void close() throws IOException {
        if (!isNamed) {
            file.close();
        }
    }
}
