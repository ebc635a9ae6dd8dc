// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SegmentReaderTest {
    /** Ends within a sector. */
    private static final int FILE_BYTES = 100_008;
    private static final int START = 1_000;

    @ParameterizedTest
    @CsvSource({"999, 1000", "1000, 1024", "1024, 1536", "32767, 32768", "32768, 33280",
        "70001, 70144", "98304, 98816", "100007, 100008"})
    void contentEndsWithTheSectorOfTheLastByteThatIsNotBlank(long changedAt, long end,
            @TempDir Path folder) throws IOException {
        Path path = folder.resolve("segment");
        try (DiskFile file = new FileDisk().create(path)) {
            file.write(Blank.FREE.bytes(FILE_BYTES), 0);
            file.write(ByteBuffer.wrap(new byte[]{1}), changedAt / 2);
            file.write(ByteBuffer.wrap(new byte[]{1}), changedAt);

            assertThat(new SegmentReader(file, path, Blank.FREE, 4_096).contentEnd(START))
                    .isEqualTo(end);
        }
    }
}
