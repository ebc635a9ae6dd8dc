// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.files.GenerationFile;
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
    private static final long TERM = 1_750_000_000_002L;
    private static final Stamp STAMP = new Stamp(CommandForm.SESSIONS, 2);

    @Test
    void writesTheReleasedFile(@TempDir Path directory) throws IOException {
        file(directory).replace(TERM, STAMP.id());

        assertThat(directory.resolve("1a.agreed")).hasBinaryContent(RELEASED);
    }

    @Test
    void readsTheReleasedFileOnlyInItsGeneration(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("1a.agreed"), RELEASED);

        assertThat(file(directory).read(TERM)).hasValue(STAMP.id());
        assertThat(file(directory).read(2)).isEmpty();
    }

    private static GenerationFile file(Path directory) {
        return GenerationFile.agreement(new FileDisk(), directory, 26);
    }
}
