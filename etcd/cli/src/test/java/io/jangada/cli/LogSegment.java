// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;

/** A file of the write-ahead log of a stopped member, which a test damages. */
record LogSegment(Path file) {
    static final int SECTOR_BYTES = 512;

    /** The segment that {@code member} wrote last. */
    static LogSegment last(MemberProcess member) throws IOException {
        try (var files = Files.list(member.dataDir().resolve("member/wal"))) {
            return new LogSegment(files.filter(file -> file.toString().endsWith(".wal"))
                    .max(Comparator.naturalOrder()).orElseThrow());
        }
    }

    /** Flips a bit in the middle of the records. A second call undoes the damage. */
    void flipABit() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int middle = endOfRecords(bytes) / 2;
        write(middle, new byte[]{(byte) (bytes[middle] ^ 4)});
    }

    /** Puts the filling back into the last sectors of the records, as if a crash had interrupted their write. */
    void tearTheEnd() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = endOfRecords(bytes);
        int from = (end - 2 * SECTOR_BYTES) / SECTOR_BYTES * SECTOR_BYTES;
        write(from, Arrays.copyOfRange(bytes, bytes.length - (end - from), bytes.length));
    }

    /** Behind its records, a segment has the filling with which it was allocated: it repeats its last 8 bytes. */
    private static int endOfRecords(byte[] segment) {
        int end = segment.length;
        while (end > Long.BYTES && Arrays.equals(segment, end - Long.BYTES, end, segment,
                segment.length - Long.BYTES, segment.length)) {
            end -= Long.BYTES;
        }
        return end;
    }

    private void write(long position, byte[] bytes) throws IOException {
        try (var access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(position);
            access.write(bytes);
        }
    }
}
