// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.AppliedState;
import io.jangada.server.internal.apply.AppliedRecord;
import io.jangada.server.internal.apply.Applier;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalVersionException;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EmptyStateTest {
    private static final Path LOG = Path.of("/wal");
    private static final WalIdentity IDENTITY = new WalIdentity(1, 1);

    private final MemoryDisk disk = new MemoryDisk();
    private final MvccStore store = MvccStore.open(new MemoryBackend());

    @ParameterizedTest
    @CsvSource({"1, false, 1", "2, false, 2", "1, true, 1", "2, true, 0"})
    void formatOfTheOldestSegmentTellsTheRelease(int format, boolean isReplaced, int version)
            throws IOException {
        segment(1, format);
        segment(2, 2);
        assertThat(begin(isReplaced)).isEqualTo(version);
    }

    @Test
    void logThatThisProgramHasBegunTellsNothing() throws IOException {
        assertThat(begin(false)).isEqualTo(AppliedRecord.UNKNOWN_VERSION);
        segment(1, 2);
        assertThat(begin(false)).isEqualTo(AppliedRecord.UNKNOWN_VERSION);
    }

    @Test
    void logOfALaterFormatChangesNothing() throws IOException {
        segment(1, 99);
        assertThatThrownBy(() -> begin(false)).isInstanceOf(WalVersionException.class);
        assertThat(store.meta(AppliedRecord.NAME)).isEmpty();
    }

    private int begin(boolean isReplaced) throws IOException {
        EmptyState.begin(store, disk, LOG, IDENTITY, isReplaced);
        try (ReadView view = store.view()) {
            assertThat(Applier.applied(view)).isEqualTo(AppliedState.NONE);
            return AppliedRecord.version(view);
        }
    }

    /** Writes a segment that has only its header. */
    private void segment(long sequence, int format) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(64)
                .put("JNGDWAL!".getBytes(StandardCharsets.US_ASCII))
                .putInt(format).putInt(0).putLong(1).putLong(1).putLong(sequence).putLong(0)
                .putLong(1).putLong(64);
        CRC32C crc = new CRC32C();
        crc.update(header.array(), 0, 12);
        crc.update(header.array(), 16, 48);
        disk.createDirectories(LOG);
        try (DiskFile file = disk.create(LOG.resolve("%016x.wal".formatted(sequence)))) {
            file.write(header.putInt(12, (int) crc.getValue()).flip(), 0);
        }
    }
}
