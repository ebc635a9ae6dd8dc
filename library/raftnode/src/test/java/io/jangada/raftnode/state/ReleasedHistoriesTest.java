// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the file of history IDs. Every later release must read these bytes. */
class ReleasedHistoriesTest {
    private static final String CONTENT = "00000001000000000000000800000000000000090000000100000000000000070000000000000002"
            + "0000000000000005fffffffffffffffc";
    private static final String CHECKSUM = "84b2c196";
    /** Each of the file's two copies fills a sector. */
    private static final String HALF = CONTENT
            + "0".repeat(2 * 4_096 - CONTENT.length() - CHECKSUM.length()) + CHECKSUM;
    private static final HistoryFile.Row ROW = new HistoryFile.Row(new EntryId(2, 5), -4);

    @Test
    void writesTheReleasedFile(@TempDir Path directory) throws IOException {
        HistoryFile file = open(directory);
        file.put(7, ROW);

        file.save(7);

        assertThat(directory.resolve("histories"))
                .hasBinaryContent(HexFormat.of().parseHex(HALF + HALF));
    }

    @Test
    void readsTheReleasedFile(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("histories"), HexFormat.of().parseHex(HALF + HALF));

        assertThat(open(directory).get(7)).hasValue(ROW);
    }

    private static HistoryFile open(Path directory) throws IOException {
        return new HistoryFile(new FileDisk(), directory, new WalIdentity(8, 9));
    }
}
