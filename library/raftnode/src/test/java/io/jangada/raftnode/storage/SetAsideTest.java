// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.storage.SetAside.Folder;
import io.jangada.raftnode.storage.SetAside.Reason;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SetAsideTest {
    private static final Path SNAP = Path.of("host", "snap");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachOccasionGetsItsOwnFolder(boolean isReal, @TempDir Path snap) throws IOException {
        Disk disk = isReal ? new FileDisk() : new MemoryDisk();
        SetAside aside = SetAside.in(disk, snap);
        for (int bytes = 1; bytes <= 10; bytes++) {
            write(disk, snap.resolve("save/state"), "rows", bytes);
            write(disk, snap, "file", 100);
            Folder folder = aside.newFolder(7, Reason.REPAIR);
            folder.move(snap.resolve("save"));
            folder.move(snap.resolve("file"));
        }

        assertThat(aside.list()).hasSize(10);
        assertThat(aside.list().getFirst().bytes()).isEqualTo(101);
        assertThat(aside.list().getLast().bytes()).isEqualTo(110);
        assertThat(aside.list().getLast().path())
                .isEqualTo(snap.resolve("set-aside/group-7.10.repair"));
        assertThat(aside.newFolder(8, Reason.LEFTOVER).number()).isOne();
        assertThat(disk.list(snap)).isEmpty();
        assertThat(disk.listDirectories(snap)).containsExactly("set-aside");
    }

    @Test
    void crashLeavesADirectoryWholeInOnePlace() throws IOException {
        boolean isDone = false;
        for (int step = 1; !isDone; step++) {
            MemoryDisk disk = new MemoryDisk();
            write(disk, SNAP.resolve("save"), "a", 1);
            write(disk, SNAP.resolve("save"), "b", 1);
            Folder folder = SetAside.in(disk, SNAP).newFolder(7, Reason.UNMATCHED);
            disk.crashAt(disk.operations() + step);
            try {
                folder.move(SNAP.resolve("save"));
                isDone = true;
            } catch (IOException _) {
                assertThat(disk.isCrashed()).isTrue();
            }

            MemoryDisk after = disk.afterCrash();
            int moved = after.list(folder.path().resolve("save")).size();
            assertThat(moved).isIn(isDone ? 2 : 0, 2);
            assertThat(after.list(SNAP.resolve("save"))).hasSize(2 - moved);
        }
    }

    private static void write(Disk disk, Path directory, String name, int bytes)
            throws IOException {
        disk.createDirectories(directory);
        try (DiskFile file = disk.create(directory.resolve(name))) {
            file.write(ByteBuffer.allocate(bytes), 0);
            file.force();
        }
        disk.syncDirectory(directory);
    }
}
