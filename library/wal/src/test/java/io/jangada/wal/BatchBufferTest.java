// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Entry;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchBufferTest {
    /** A reset and the record that ends the batch. */
    private static final int BATCH_BYTES = 2 * RecordFormat.HEADER_BYTES;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7, 8, 9})
    void nothingOfAnEarlierBatchRemainsInARecord(int dataBytes) {
        RecordFormat format = new RecordFormat(new WalIdentity(1, 2), 1, Blank.FREE);
        BatchBuffer fresh = new BatchBuffer();
        BatchBuffer used = new BatchBuffer();
        used.entry(1, WalFixture.entry(1, 1, 1000), format);
        used.clear();
        for (Entry entry : WalFixture.entries(1, 2, 3, dataBytes)) {
            fresh.entry(1, entry, format);
            used.entry(1, entry, format);
        }
        assertThat(used.seal(format, 64, 1)).isEqualTo(fresh.seal(format, 64, 1));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # offset, size of the file, end of the write
            1000, 65536, 1096
            4000, 65536, 4096
            4008, 65536, 8192
            4096, 65536, 8192
            4008,  5004, 5000
            """)
    void aWriteThatEntersABlockFillsItWithBlanks(long offset, long fileBytes, long end) {
        for (Blank blank : new Blank[]{Blank.FREE, Blank.ZEROS}) {
            RecordFormat format = new RecordFormat(new WalIdentity(1, 2), 1, blank);
            BatchBuffer buffer = new BatchBuffer();
            buffer.reset(1, format);
            ByteBuffer batch = ByteBuffer.allocate(BATCH_BYTES)
                    .put(buffer.seal(format, offset, 1)).flip();

            for (int attempt = 0; attempt < 2; attempt++) { // The disk may be full at first.
                assertThat(buffer.seal(format, offset, 1)).isEqualTo(batch);
                ByteBuffer written = buffer.withBlanks(format, offset, fileBytes);
                assertThat(offset + written.remaining()).isEqualTo(end);
                assertThat(written.slice(0, BATCH_BYTES)).isEqualTo(batch);
                assertThat(blank.covers(written, BATCH_BYTES, written.limit() - BATCH_BYTES))
                        .isTrue();
                written.position(written.limit());
            }
        }
    }
}
