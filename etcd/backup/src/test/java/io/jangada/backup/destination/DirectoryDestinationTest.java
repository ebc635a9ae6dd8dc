// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DirectoryDestinationTest extends DestinationContract {
    private final Path root;

    DirectoryDestinationTest(@TempDir Path folder) throws IOException {
        root = Files.createDirectory(folder.resolve("backups"));
    }

    @Override
    protected Destination open() {
        return new DirectoryDestination(root);
    }

    @Override
    protected int largeBytes() {
        return 100;
    }

    @Override
    protected long unfinishedCount() throws IOException {
        return all().stream().filter(file -> file.toString().endsWith(".part")).count();
    }

    private List<Path> all() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.toList();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void onlyTheOwnerMayReadFromTheFirstByteOn() throws IOException {
        open().create("a/1", out -> out.write(1));
        open().create("a/2",
                _ -> assertThat(all()).filteredOn(file -> !file.equals(root)).hasSize(3)
                        .allSatisfy(file -> assertThat(
                                PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                                .endsWith("------")));
    }

    @Test
    void vanishedDirectoryIsNeitherEmptyNorMadeAgain() throws IOException {
        Destination destination = open();
        Files.delete(root);

        for (ThrowingCallable call : List.<ThrowingCallable>of(destination::folders,
                () -> destination.files("a", ""),
                () -> destination.read("a/1"), () -> destination.create("a/1", _ -> {}),
                () -> destination.delete("a/1"),
                () -> destination.deleteUnfinished("a"))) {
            assertThatThrownBy(call).isExactlyInstanceOf(IOException.class)
                    .hasMessage("the directory " + root + " does not exist");
        }
        assertThat(root).doesNotExist();
    }

    /** A link to another file system stands in for the mount. */
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void unmountedVolumeIsNotAnEmptyBackup() throws IOException {
        Files.delete(root);
        Destination destination = DirectoryDestination
                .openToWrite(Files.createSymbolicLink(root, Path.of("/proc")));
        Files.delete(root);
        Files.createDirectory(root);

        for (ThrowingCallable call : List.<ThrowingCallable>of(destination::folders,
                () -> destination.read("a/1"), () -> destination.create("a/1", _ -> {}))) {
            assertThatThrownBy(call).hasMessage("the volume at " + root + " is no longer mounted");
        }
        assertThat(root).isEmptyDirectory();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs symbolic links")
    void foreignFilesAndLinksStay(@TempDir Path elsewhere) throws IOException {
        Destination destination = open();
        Path link = Files.createSymbolicLink(root.resolve("linked"), elsewhere);
        Path shared = Files.createDirectory(root.resolve("shared"));
        Path notes = Files.createFile(shared.resolve(".notes.part"));
        Path file = Files.createFile(root.resolve("file"));

        for (String folder : List.of("linked", "shared", "own")) {
            destination.create(folder + "/1", _ -> {});
            destination.deleteUnfinished(folder);
            destination.delete(folder + "/1");
        }

        assertThatThrownBy(() -> destination.create("file/1", _ -> {}))
                .hasMessage(file + " is not a directory");
        assertThat(destination.folders()).containsExactlyInAnyOrder("linked", "shared");
        assertThat(all()).containsExactlyInAnyOrder(root, link, shared, notes, file);
    }
}
