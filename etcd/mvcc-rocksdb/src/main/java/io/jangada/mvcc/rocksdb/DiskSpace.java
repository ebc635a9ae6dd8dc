// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/**
 * Checks the free space of a directory's disk, both by the file system's report and by writing a
 * file. The report alone does not suffice: some file systems have no size, others report space that
 * they need themselves, and none reports the user's quota. Thread-safe, except that only one call
 * of {@link #takes} may run at a time.
 */
final class DiskSpace implements DiskRoom.Space {
    private static final String PROBE = "room.tmp";
    private static final int PART_BYTES = 256 << 10;

    private final Path directory;
    private final long bytes;

    /** Checks whether {@code directory} has room for {@code bytes}. */
    DiskSpace(Path directory, long bytes) {
        this.directory = directory;
        this.bytes = bytes;
    }

    @Override
    public boolean isShort() {
        File file = directory.toFile();
        return file.getTotalSpace() > 0 && file.getUsableSpace() < bytes;
    }

    /* Writes a file of the required size, and deletes it again. */
    @Override
    public boolean takes() {
        Path probe = directory.resolve(PROBE);
        try {
            write(probe, bytes);
            try (FileChannel written = FileChannel.open(probe, StandardOpenOption.WRITE)) {
                written.force(true); // Some file systems only allocate space now.
            }
            return true;
        } catch (IOException _) {
            return false;
        } finally {
            delete(probe);
        }
    }

    /* Writes random bytes, which no file system can compress. */
    static void write(Path file, long bytes) throws IOException {
        ByteBuffer part = ByteBuffer.allocateDirect((int) Math.min(PART_BYTES, bytes));
        SplittableRandom random = new SplittableRandom();
        while (part.remaining() >= Long.BYTES) {
            part.putLong(random.nextLong());
        }
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            for (long left = bytes; left > 0; left -= part.position()) {
                part.clear().limit((int) Math.min(part.capacity(), left));
                while (part.hasRemaining()) {
                    out.write(part);
                }
            }
        }
    }

    static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException left) {
            System.getLogger(RocksBackend.class.getName()).log(System.Logger.Level.DEBUG,
                    "cannot delete the unneeded file " + file, left);
        }
    }
}
