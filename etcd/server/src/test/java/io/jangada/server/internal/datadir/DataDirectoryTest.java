// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    private static final DataDirectory.Identity IDENTITY = new DataDirectory.Identity(1, 2,
            Map.of(2L, List.of("http://a:2380")), Map.of(2L, "a"));

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void newDirectoriesAreAccessibleToTheOwnerOnly(@TempDir Path folder) throws Exception {
        Path data = folder.resolve("data");
        Path wal = folder.resolve("wal");
        DataDirectory.makeWalDirectory(wal, data);
        DataDirectory.open(data, () -> IDENTITY).close();

        for (Path made : List.of(data, data.resolve("member"), wal)) {
            assertThat(permissions(made)).as("%s", made).isEqualTo("rwx------");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void existingDataDirectoryKeepsItsPermissions(@TempDir Path data) throws Exception {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
        DataDirectory.open(data, () -> IDENTITY).close();

        assertThat(permissions(data)).isEqualTo("rwxr-x---");
        assertThat(permissions(data.resolve("member"))).isEqualTo("rwx------");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void existingMemberDirectoryIsRestrictedToTheOwner(@TempDir Path data) throws Exception {
        Path member = Files.createDirectory(data.resolve("member"));
        Files.setPosixFilePermissions(member, PosixFilePermissions.fromString("rwxr-xr-x"));
        DataDirectory.open(data, () -> IDENTITY).close();

        assertThat(permissions(member)).isEqualTo("rwx------");
        assertThat(permissions(member.resolve("identity"))).isEqualTo("rw-------");
    }

    @Test
    void firstStartThatFailedOnAFullDiskCanBeRepeated(@TempDir Path data) throws Exception {
        Path member = Files.createDirectory(data.resolve("member"));
        Files.createFile(member.resolve("lock"));
        Files.createFile(member.resolve("identity.tmp"));
        try (DataDirectory begun = DataDirectory.open(data, () -> IDENTITY)) {
            assertThat(begun.identity()).isEqualTo(IDENTITY);
        }
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void unknownFormatIsRefusedAndNotChanged(@TempDir Path directory) throws Exception {
        DataDirectory.open(directory, () -> IDENTITY).close();
        Path file = directory.resolve("member/identity");
        String text = Files.readString(file);
        String body = text.substring(0, text.lastIndexOf('\n', text.length() - 2) + 1)
                .replace("jangada-member 1", "jangada-member 3");
        String later = body + TextCopies.checksum(body) + "\n";
        Files.writeString(file, later);

        assertThatThrownBy(() -> DataDirectory.open(directory, () -> IDENTITY))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("\"jangada-member 3\"")
                .hasMessageContaining("reads \"jangada-member 1\"");
        assertThat(file).hasContent(later);
    }

    @Test
    void identitySurvivesAnyFlippedBit(@TempDir Path directory) throws Exception {
        DataDirectory.open(directory, () -> IDENTITY).close();
        for (String name : List.of("identity", "identity.copy")) {
            Path file = directory.resolve("member").resolve(name);
            byte[] whole = Files.readAllBytes(file);
            for (int bit = 0; bit < whole.length * 8; bit += 7) {
                byte[] damaged = whole.clone();
                damaged[bit / 8] ^= (byte) (1 << bit % 8);
                Files.write(file, damaged);
                try (DataDirectory opened = open(directory)) {
                    assertThat(opened.identity()).as("%s, bit %s", name, bit).isEqualTo(IDENTITY);
                }
            }
        }
    }

    /** The copy is missing after a start of the first version, which wrote none. The other file may be lost. */
    @Test
    void oneOfTheTwoFilesIsEnough(@TempDir Path directory) throws Exception {
        DataDirectory.open(directory, () -> IDENTITY).close();
        for (String name : List.of("identity", "identity.copy")) {
            Path file = directory.resolve("member").resolve(name);
            Files.delete(file);
            assertThat(DataDirectory.hasMember(directory)).isTrue();
            try (DataDirectory opened = open(directory)) {
                assertThat(opened.identity()).isEqualTo(IDENTITY);
            }
            assertThat(file).exists();
        }
    }

    @Test
    void identityDamagedInBothFilesIsRefusedAndNotChanged(@TempDir Path directory)
            throws Exception {
        DataDirectory.open(directory, () -> IDENTITY).close();
        for (String name : List.of("identity", "identity.copy")) {
            Files.writeString(directory.resolve("member").resolve(name), name);
        }

        assertThatThrownBy(() -> open(directory)).isInstanceOf(StartException.class)
                .hasMessageContaining(
                        Path.of("member", "identity") + " is damaged, and so is its copy");
        assertThat(directory.resolve("member/identity")).hasContent("identity");
    }

    private static DataDirectory open(Path directory) throws StartException {
        return DataDirectory.open(directory, () -> {
            throw new StartException("the directory was taken for a new one");
        });
    }

    @Test
    void directoryOfAnotherProgramIsRefused(@TempDir Path directory) throws Exception {
        Files.createDirectories(directory.resolve("member/snap"));
        assertThatThrownBy(() -> DataDirectory.open(directory, () -> IDENTITY))
                .isInstanceOf(StartException.class).hasMessageEndingWith("another --data-dir");
    }
}
