// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.files.TableFile;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the file of recoveries. Release 0.5.0 has written these bytes, so they never change. */
class ReleasedLineageTest {
    private static final String NAME = "recoveries";
    private static final String HALF = "00000001000000000000000800000000000000090000000100000000000000070000000200000001"
            + "0000000000000002fffffffffffffffd010000000400000000000000050000000000000006008a6f"
            + "0e09";
    private static final Map<Long, Lineage> LINEAGES = Map.of(7L,
            Lineage.NONE.replacedBy(new Lineage.Recovery(1, 2, -3))
                    .replacedBy(new Lineage.Recovery(4, 5, 6)));

    @Test
    void writesTheReleasedFile(@TempDir Path directory) throws IOException {
        file(directory).write(LINEAGES);

        assertThat(directory.resolve(NAME)).hasBinaryContent(HexFormat.of().parseHex(HALF + HALF));
    }

    @Test
    void readsTheReleasedFile(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve(NAME), HexFormat.of().parseHex(HALF + HALF));

        assertThat(file(directory).rows()).isEqualTo(LINEAGES);
    }

    private static TableFile<Lineage> file(Path directory) throws IOException {
        return new TableFile<>(HostFile.RECOVERIES.file(new FileDisk(), directory),
                new WalIdentity(8, 9), Lineage::read, Lineage::write);
    }
}
