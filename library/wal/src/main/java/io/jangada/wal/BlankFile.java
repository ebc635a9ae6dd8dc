// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.raft.model.Invariant;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The file of a future segment, while it is filled with {@linkplain Blank blanks} from its start on. For one thread at a time. */
final class BlankFile {
    /**
     * Linux may cache a file in folios as large as the writes that created them. Each force of the log then counts a whole folio as written
     * by the process, however small the batch is (Linux: folio_account_dirtied).
     */
    private static final int WRITE_BYTES = 16 << 10;

    private final DiskFile file;
    private final long bytes;
    private final ByteBuffer blanks;
    private long filledBytes;

    /** Takes {@code file} over. It will have the size {@code bytes}. */
    BlankFile(DiskFile file, long bytes) {
        this.file = file;
        this.bytes = bytes;
        blanks = Blank.FREE.bytes((int) Math.min(WRITE_BYTES, bytes));
    }

    /** The size of the part that is durably blank. */
    long filledBytes() {
        return filledBytes;
    }

    boolean isFilled() {
        return filledBytes == bytes;
    }

    /** Fills at least {@code count} more bytes, or the rest of the file, with one force. Closes the file if that fails. */
    void fill(long count) throws IOException {
        long end = Math.min(bytes, filledBytes + Math.ceilDiv(count, WRITE_BYTES) * WRITE_BYTES);
        try {
            for (long at = filledBytes; at < end; at += WRITE_BYTES) {
                file.write(blanks.clear().limit((int) Math.min(WRITE_BYTES, end - at)), at);
            }
            file.force();
            filledBytes = end;
        } finally {
            if (filledBytes < end) {
                file.close();
            }
        }
    }

    /** Hands over the file, which must be filled. */
    DiskFile take() {
        Invariant.check(isFilled(),
                "a new WAL segment was used when only %s of its %s bytes were preallocated",
                filledBytes, bytes);
        return file;
    }

    void close() throws IOException {
        file.close();
    }
}
