// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerLogsFileTest {
    private static final Path WAL = Path.of("/wal");
    private static final Path PATH = WAL.resolve("peer-logs");
    private static final Map<Long, Map<Long, EntryId>> LOGS = Map.of(2L,
            Map.of(7L, new EntryId(3, 4)));

    private final MemoryDisk disk = new MemoryDisk();
    private final PeerLogsFile file = new PeerLogsFile(disk, WAL);

    @Test
    void onlyTheDirectoryThatWroteTheLogsReadsThem() throws IOException {
        write();
        assertThat(new PeerLogsFile(disk.afterCrash(), WAL).read(record(11))).isEqualTo(LOGS);
        assertThat(file.read(record(12))).isEmpty();
    }

    @Test
    void writesTheBytesThatTheReleasesRead() throws IOException {
        write();
        try (DiskFile open = disk.open(PATH)) {
            ByteBuffer all = ByteBuffer.allocate((int) open.bytes());
            open.read(all, 0);
            assertThat(all.array()).asHexString()
                    .isEqualToIgnoringCase("890dbede000000010000000000000001000000000000000b"
                            + "00000001000000000000000200000001000000000000000700000000000000030000000000000004");
        }
    }

    @Test
    void aDamagedFileIsNotUsed() throws IOException {
        write();
        try (DiskFile open = disk.open(PATH)) {
            open.write(ByteBuffer.wrap(new byte[]{9}), open.bytes() - 1);
        }
        assertThat(file.read(record(11))).isEmpty();
    }

    private void write() throws IOException {
        disk.createDirectories(WAL);
        file.write(record(11).run(), () -> LOGS);
    }

    private static MemberRecord record(long nonce) {
        MemberRecord record = MemberRecord.blank(new WalIdentity(1, 1));
        record.addRun(nonce);
        return record;
    }
}
