// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.DirectoryLockedException;
import io.jangada.wal.disk.FileDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RenameLockTest {
    @Test
    void closingTwiceLeavesTheNextHoldersFile(@TempDir Path data) throws Exception {
        RenameLock first = RenameLock.take(data, data);
        first.close();
        RenameLock second = RenameLock.take(data, data);
        try (second) {
            first.close();
            assertThat(RenameLock.exists(data)).isTrue();
        }
        assertThat(data).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockOnAFileThatLostItsNameIsRefused(boolean isCreatedAgain, @TempDir Path data)
            throws Exception {
        DirectoryLock late = new FileDisk().lock(data, RenameLock.FILE);
        Files.move(data.resolve(RenameLock.FILE), data.resolve("gone"));
        if (isCreatedAgain) {
            Files.createFile(data.resolve(RenameLock.FILE));
        }

        assertThatThrownBy(() -> RenameLock.confirm(data, late))
                .isInstanceOf(DirectoryLockedException.class);

        assertThat(RenameLock.exists(data)).isEqualTo(isCreatedAgain);
        RenameLock.take(data, data).close();
    }

    @Test
    void memberCannotBeOpenedAfterARollbackHasReleasedItsLock(@TempDir Path data) throws Exception {
        var identity = new DataDirectory.Identity(1, 2, Map.of(), Map.of());
        DataDirectory.open(data, () -> identity).close();
        Files.createDirectory(data.resolve(DataDirectory.RETURNING));

        assertThatThrownBy(() -> DataDirectory.open(data, () -> identity))
                .hasMessageContaining("is on its way back to etcd");
    }
}
