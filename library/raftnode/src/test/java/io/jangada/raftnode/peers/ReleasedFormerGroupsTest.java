// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the file of former groups. Release 0.4.0 has written these bytes, so they never change. */
class ReleasedFormerGroupsTest {
    private static final String NAME = "former-groups";
    private static final String CONTENT = "00000001000000000000000300000002000000000000000700000000000000020000000000000009"
            + "0000000200000000000000040000000000000005ffffffffffffffff000000000000000600000000"
            + "0000000800000001fffffffffffffffeb457da57";
    private static final List<FormerGroups.LastMembers> GROUPS = List.of(
            new FormerGroups.LastMembers(7, new EntryId(2, 9), Set.of(4L, 5L)),
            new FormerGroups.LastMembers(-1, new EntryId(6, 8), Set.of(-2L)));

    @Test
    void writesTheReleasedFile(@TempDir Path directory) {
        GROUPS.forEach(open(directory)::add);

        assertThat(directory.resolve(NAME)).hasBinaryContent(HexFormat.of().parseHex(CONTENT));
    }

    @Test
    void readsTheReleasedFile(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve(NAME), HexFormat.of().parseHex(CONTENT));

        assertThat(open(directory).all()).isEqualTo(GROUPS);
    }

    private static FormerGroups open(Path directory) {
        return new FormerGroups(3, new FileDisk(), directory, Runnable::run);
    }
}
