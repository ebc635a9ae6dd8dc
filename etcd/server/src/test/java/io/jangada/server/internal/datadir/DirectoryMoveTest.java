// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.server.internal.files.FileFaults;
import io.jangada.server.internal.files.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryMoveTest {
    @TempDir
    private Path folder;
    private Path from = Path.of("");
    private Path to = Path.of("");

    @BeforeEach
    void fill() throws IOException {
        from = folder.resolve("db");
        to = folder.resolve("db.corrupt");
        fill(from, "new");
        fill(to, "old");
        Files.writeString(to.resolve("left"), "of before");
    }

    private static void fill(Path directory, String text) throws IOException {
        Files.createDirectories(directory.resolve("deeper"));
        Files.writeString(directory.resolve("deeper").resolve("file"), text);
    }

    @Test
    void dataThatWasSetAsideEarlierStays() throws IOException {
        DirectoryMove.setAside(from);
        assertThat(from).doesNotExist();
        assertThat(to.resolve("deeper").resolve("file")).hasContent("old");
        assertThat(to.resolve("left")).hasContent("of before");
        assertThat(folder.resolve("db.2.corrupt/deeper/file")).hasContent("new");
    }

    /** The directory may be a mount point, or belong to a lower layer of an overlay. */
    @Tag("slow")
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the fsync of a directory")
    void directoryThatCannotBeRenamedIsCopiedAndEmptiedWhateverFails(@TempDir Path work)
            throws Exception {
        new FileFaults(new SettingAside(), work).interruptEachCall();
    }

    private record SettingAside() implements FileFaults.Job {
        @Override
        public void prepare(Path folder) throws IOException {
            fill(folder.resolve("disk/db"), "new");
            Files.writeString(folder.resolve("disk/db/other"), "too");
            fill(folder.resolve("disk/db.corrupt"), "old");
        }

        @Override
        public void run(Path folder) throws IOException {
            DirectoryMove.setAside(folder.resolve("disk/db"));
        }

        @Override
        public void check(Path folder) {
            assertThat(folder.resolve("disk/db")).isEmptyDirectory();
            assertThat(folder.resolve("disk/db.2.corrupt/deeper/file")).hasContent("new");
            assertThat(folder.resolve("disk/db.2.corrupt/other")).hasContent("too");
            assertThat(folder.resolve("disk/db.corrupt/deeper/file")).hasContent("old");
            assertThat(folder.resolve("disk")).isDirectoryNotContaining("glob:**.copy");
        }

        @Override
        public boolean isFixed(Path path) {
            return path.endsWith("db");
        }
    }

    /** Runs only where this process may mount an overlay. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mount")
    void directoryFromALowerOverlayLayerIsMoved() throws Exception {
        Path merged = Files.createDirectory(folder.resolve("merged"));
        Path upper = Files.createDirectory(folder.resolve("upper"));
        Path work = Files.createDirectory(folder.resolve("work"));
        Path lower = Files.createDirectory(folder.resolve("lower"));
        fill(lower.resolve("db"), "lower");
        assumeTrue(
                Programs.run("mount", "-t", "overlay", "jangada-test", "-o",
                        "redirect_dir=off,lowerdir="
                                + lower + ",upperdir=" + upper + ",workdir=" + work,
                        merged.toString()),
                "needs the right to mount a file system");
        try {
            DirectoryMove.setAside(merged.resolve("db"));
            assertThat(merged.resolve("db.corrupt").resolve("deeper").resolve("file"))
                    .hasContent("lower");
            assertThat(merged.resolve("db")).isEmptyDirectory();
        } finally {
            assertThat(Programs.run("umount", "-l", merged.toString())).isTrue();
        }
    }
}
