// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class PartialFilesTest {
    @Test
    void twoCommandsWithOneTargetKeepTheirOwnFiles(@TempDir Path folder) throws IOException {
        Path target = folder.resolve("latest.db");
        try (PartialFiles slow = PartialFiles.beside(target)) {
            Path first = Files.writeString(slow.create(), "slow");
            try (PartialFiles quick = PartialFiles.beside(target)) {
                quick.publish(Files.writeString(quick.create(), "quick"), target);
            }
            assertThatThrownBy(() -> slow.publish(first, target))
                    .isInstanceOf(FileAlreadyExistsException.class);
            assertThat(target).hasContent("quick");
            slow.publish(first, target, StandardCopyOption.ATOMIC_MOVE);
        }
        assertThat(target).hasContent("slow");
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                    .isEqualTo("rw-------");
        }
        assertThat(folder.toFile().list()).containsExactly("latest.db");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void onlyAbandonedDirectoriesAreDeleted(@TempDir Path folder) throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.createFile(data.resolve("table"));
        Path abandoned = Files.createDirectory(folder.resolve(".jangada-partial-1"));
        Files.createSymbolicLink(abandoned.resolve("link"), data);
        Path notLockedYet = Files.createDirectory(folder.resolve(".jangada-partial-2"));
        Path link = Files.createSymbolicLink(folder.resolve(".jangada-partial-3"), data);

        PartialFiles.in(folder).close();

        assertThat(folder.toFile().listFiles()).containsExactlyInAnyOrder(data.toFile(),
                notLockedYet.toFile(), link.toFile());
        assertThat(data.toFile().list()).containsExactly("table");
    }
}
