// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A file under a temporary name, which later gets its own name or is deleted. For one thread. */
final class SnapshotTemporary {
    /** The distance between two fsyncs. A single one for gigabytes would hold up the log's fsyncs on the same disk. */
    static final int FORCE_BYTES = 32 << 20;

    private final Disk disk;
    private final Path path;
    private final Runnable deleted;
    private DiskFile file;
    private long bytes;
    private boolean ended;
    private boolean hasForceFailed;

    SnapshotTemporary(Disk disk, Path path, Runnable deleted) throws IOException {
        this.deleted = deleted;
        this.disk = disk;
        this.path = path;
        disk.delete(path);
        this.file = disk.create(path);
    }

    Path path() {
        return path;
    }

    DiskFile file() {
        return file;
    }

    long bytes() {
        return bytes;
    }

    void append(ByteBuffer source) throws IOException {
        checkOpen();
        int count = source.remaining();
        file.write(source, bytes);
        bytes += count;
        if (bytes / FORCE_BYTES > (bytes - count) / FORCE_BYTES) {
            force();
        }
    }

    private void force() throws IOException {
        checkNoForceFailed();
        hasForceFailed = true;
        file.force();
        hasForceFailed = false;
    }

    /* A later fsync could succeed although the bytes are lost (law 5). */
    private void checkNoForceFailed() throws IOException {
        if (hasForceFailed) {
            throw new IOException("cannot complete the snapshot file " + path
                    + ", because an earlier fsync of the file failed; check the disk");
        }
    }

    /** Closes the file, which keeps its temporary name until {@link #resume} or {@link #abort}. */
    void suspend() throws IOException {
        checkOpen();
        checkNoForceFailed();
        file.close();
    }

    /** Opens the file again, to continue at {@code position} within the written part. */
    void resume(long position) throws IOException {
        checkOpen();
        file = disk.open(path);
        bytes = position;
    }

    /** Forces the content before the name, so that no name ever belongs to an incomplete file. */
    void commitAs(Path target) throws IOException {
        checkOpen();
        force();
        ended = true;
        file.close();
        disk.rename(path, target);
        disk.syncDirectory(parent(target));
    }

    void abort() throws IOException {
        if (!ended) {
            ended = true;
            file.close();
            disk.delete(path);
            deleted.run();
        }
    }

    void checkOpen() {
        if (ended) {
            throw new IllegalStateException(
                    "the snapshot file " + path + " was already committed or aborted");
        }
    }

    private static Path parent(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalArgumentException("the path " + path + " has no parent directory");
        }
        return parent;
    }
}
