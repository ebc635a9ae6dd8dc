// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small durable file, which is read and written as a whole. It need not exist, but its directory must exist before a write. Each change
 * is durable when its method returns. Each write goes to a new file, so a caller may retry it without retrying a failed fsync.
 *
 * <p>Immutable. The methods block. Only one thread at a time may change the file, and any thread may read it. On Windows, {@link #replace}
 * fails while another thread reads.
 */
public record SmallFile(Disk disk, Path path, Framing framing, IfDamaged ifDamaged) {
    /** The limit for the file, with its framing. */
    public static final int BYTES_MAX = 64 << 20;

    /** A file that is empty, or whose content has its own checksum. */
    public SmallFile(Disk disk, Path path) {
        this(disk, path, Framing.NONE, IfDamaged.REFUSE);
    }

    public boolean exists() throws IOException {
        return disk.exists(path);
    }

    /**
     * The content; empty if the file is missing, or has damage that may be ignored.
     *
     * @throws IOException also after a read error. That is no damage, because the file may be intact
     */
    public Optional<Bytes> read() throws IOException {
        if (!exists()) {
            return Optional.empty();
        }
        try (DiskFile file = disk.open(path)) {
            long bytes = file.bytes();
            if (bytes > BYTES_MAX) {
                return damaged("it has " + bytes + " bytes, and the limit is " + BYTES_MAX);
            }
            ByteBuffer all = ByteBuffer.allocate((int) bytes);
            file.read(all, 0);
            Optional<Bytes> content = framing.unwrap(all.flip());
            return content.isPresent() ? content : damaged("its checksum does not match");
        }
    }

    /** Reads a file that the caller can do without. Any failure is only logged. */
    public Optional<Bytes> tryRead() {
        try {
            return read();
        } catch (IOException failed) {
            ifDamaged.warn("cannot read " + path + " (" + failed + ")");
            return Optional.empty();
        }
    }

    private Optional<Bytes> damaged(String reason) throws IOException {
        ifDamaged.handle(path, reason);
        return Optional.empty();
    }

    /** Creates or replaces the file atomically: after a failure or a crash, it has the old content or the new one. */
    public void replace(Bytes content) throws IOException {
        disk.delete(temporary());
        write(temporary(), content);
        disk.rename(temporary(), path);
        disk.syncDirectory(directory());
    }

    /** Writes a file that does not exist yet, in place. A crash may leave it damaged. */
    public void create(Bytes content) throws IOException {
        write(path, content);
        disk.syncDirectory(directory());
    }

    /** Creates the file as an empty mark, unless it exists. */
    public void mark() throws IOException {
        if (!exists()) {
            disk.create(path).close();
        }
        disk.syncDirectory(directory()); // An earlier call may have failed here.
    }

    /** Deletes the file and its {@link #temporary}, if they exist. */
    public void delete() throws IOException {
        disk.delete(temporary());
        disk.delete(path);
        disk.syncDirectory(directory());
    }

    /** The file that an interrupted {@link #replace} may leave. The next one deletes it. */
    public Path temporary() {
        return path.resolveSibling(path.getFileName() + framing.temporarySuffix());
    }

    public Path directory() {
        return path.resolveSibling("");
    }

    private void write(Path target, Bytes content) throws IOException {
        ByteBuffer all = framing.wrap(content);
        if (all.remaining() > BYTES_MAX) {
            throw new IOException("cannot write " + all.remaining() + " bytes to " + path
                    + ": the limit is " + BYTES_MAX);
        }
        DiskFile file = disk.create(target);
        try (file) {
            file.write(all, 0);
            file.force();
        } catch (DiskFullException full) {
            disk.delete(target); // The log needs this space.
            throw full;
        }
    }
}
