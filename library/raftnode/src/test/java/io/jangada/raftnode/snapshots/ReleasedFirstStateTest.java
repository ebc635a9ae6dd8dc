// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.files.GenerationFile;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the file with a founder's first state. Release 0.6.0 has written these bytes, so they never change. */
class ReleasedFirstStateTest {
    private static final String RELEASED = "4a4653010000000000000007000000034bf5122f344554c53980ef1e";
    private static final long TERM = 1_750_000_000_002L;

    @Test
    void writesTheReleasedFile(@TempDir Path root) throws IOException {
        file(root).recording(out -> out.write(1), TERM).writeTo(OutputStream.nullOutputStream());

        assertThat(root.resolve("first-state")).hasBinaryContent(HexFormat.of().parseHex(RELEASED));
    }

    @Test
    void readsTheReleasedFile(@TempDir Path root) throws IOException {
        Files.write(root.resolve("first-state"), HexFormat.of().parseHex(RELEASED));

        assertThat(file(root).read(TERM)).hasValue(0x4bf5122f344554c5L);
    }

    private static FirstStateFile file(Path root) {
        return new FirstStateFile(GenerationFile.firstState(new FileDisk(), root, 7));
    }
}
