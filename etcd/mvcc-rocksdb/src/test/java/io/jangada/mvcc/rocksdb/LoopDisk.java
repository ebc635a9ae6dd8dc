// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A disk that is a file in memory, with a file system on it. It can run out of room without knowing
 * it, or fail. Works only if this process may mount file systems.
 */
final class LoopDisk implements AutoCloseable {
    private static final int BYTES = 64 << 20;
    private static final int LEFT_BYTES = 1 << 20;

    private final Path memory;
    private final Path image;
    private final Path root;

    private LoopDisk(Path folder) throws IOException {
        memory = Files.createDirectory(folder.resolve("memory"));
        image = memory.resolve("image");
        root = Files.createDirectory(folder.resolve("disk"));
    }

    /**
     * Creates a disk that reports 64 MB but can hold only {@code memoryBytes}; empty if it cannot
     * be mounted.
     */
    static Optional<LoopDisk> in(Path folder, long memoryBytes) throws IOException {
        LoopDisk disk = new LoopDisk(folder);
        if (!run("mount", "-t", "tmpfs", "-o", "size=" + memoryBytes, "jangada-test",
                disk.memory.toString())) {
            return Optional.empty();
        }
        disk.resize(BYTES);
        boolean isMounted = run("mkfs.ext4", "-q", "-O", "^has_journal", disk.image.toString())
                && run("mount", "-o", "loop", disk.image.toString(), disk.root.toString());
        if (!isMounted) {
            assertThat(run("umount", "-l", disk.memory.toString())).isTrue();
            return Optional.empty();
        }
        return Optional.of(disk);
    }

    static boolean run(String... command) {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD).start().onExit().join()
                    .exitValue() == 0;
        } catch (IOException _) {
            return false; // No such program.
        }
    }

    Path root() {
        return root;
    }

    /**
     * Uses up the memory behind the disk. Writes then fail with ENOSPC, although the file system
     * reports free space.
     */
    void exhaust() {
        fill(memory);
    }

    /** Fills the file system of {@code directory} with a file named {@code filler}. */
    static void fill(Path directory) {
        byte[] piece = new byte[4096];
        try (OutputStream out = Files.newOutputStream(directory.resolve("filler"))) {
            while (true) {
                out.write(piece);
            }
        } catch (IOException _) {
            assertThat(directory.toFile().getUsableSpace()).isZero();
        }
    }

    void makeRoom() throws IOException {
        Files.delete(memory.resolve("filler"));
    }

    /** Truncates the disk, so that reads and writes beyond its first part fail with EIO. */
    void breakDown() throws IOException {
        resize(LEFT_BYTES);
        assertThat(run("sh", "-c", "losetup -c \"$(losetup -j '" + image + "' | cut -d: -f1)\""))
                .isTrue();
    }

    private void resize(long bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(bytes);
        }
    }

    @Override
    public void close() {
        assertThat(run("umount", "-l", root.toString())).isTrue();
        assertThat(run("umount", "-l", memory.toString())).isTrue();
    }
}
