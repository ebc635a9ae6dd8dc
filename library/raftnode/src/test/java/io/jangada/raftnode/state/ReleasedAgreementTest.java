// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.CommandForm;
import io.jangada.raftnode.protocol.internal.Stamp;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the file with a group's agreement. Release 0.7.0 reads these bytes, so they never change. */
class ReleasedAgreementTest {
    private static final byte[] RELEASED = HexFormat.of()
            .parseHex("4a414701000000000000001a00000003f74a4e4680000002c6baf47b");
    private static final EntryId AT = new EntryId(1_750_000_000_002L, 5);
    private static final Stamp STAMP = new Stamp(CommandForm.SESSIONS, 2);

    @Test
    void writesTheReleasedFile(@TempDir Path directory) throws IOException {
        file(directory).write(AT, STAMP);

        assertThat(directory.resolve("1a.agreed")).hasBinaryContent(RELEASED);
    }

    @Test
    void readsTheReleasedFileOnlyInItsGeneration(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("1a.agreed"), RELEASED);

        assertThat(file(directory).read(AT)).hasValue(STAMP);
        assertThat(file(directory).read(new EntryId(2, 5))).isEmpty();
    }

    private static AgreementFile file(Path directory) {
        return new AgreementFile(new FileDisk(), directory, 26);
    }
}
