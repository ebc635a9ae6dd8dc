// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static io.jangada.raftnode.wire.internal.FieldWriter.checksum;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.Stamp;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps a group's {@link Agreement} for the entries that a snapshot has replaced. The file has a magic number, which includes its version,
 * the group, its range of terms, the stamp, and a CRC-32C. Immutable. The methods block, and must not overlap.
 */
public record AgreementFile(Disk disk, Path directory, long group) {

    private static final Logger LOGGER = System.getLogger(AgreementFile.class.getName());
    private static final int MAGIC = 0x4a414701;
    private static final int CONTENT_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;
    private static final int BYTES = CONTENT_BYTES + Integer.BYTES;

    /** Empty if the file is missing or damaged, or belongs to another generation than {@code at}. */
    Optional<Stamp> read(EntryId at) throws IOException {
        if (!disk.exists(path())) {
            return Optional.empty();
        }
        ByteBuffer all = ByteBuffer.allocate(BYTES);
        try (DiskFile file = disk.open(path())) {
            if (file.bytes() == BYTES) {
                file.read(all, 0);
            }
        }
        if (all.rewind().getInt() != MAGIC
                || all.getInt(CONTENT_BYTES) != checksum(all.slice(0, CONTENT_BYTES))) {
            LOGGER.log(Level.WARNING,
                    "ignoring the corrupt file that stores the group's application version; the file will be"
                            + " rewritten at the next snapshot file=" + path());
            return Optional.empty();
        }
        return all.getLong() == group && all.getInt() == Generations.range(at.term())
                ? Stamp.decode(all.getLong())
                : Optional.empty();
    }

    /** Replaces the file durably. */
    void write(EntryId at, Stamp stamp) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(BYTES).putInt(MAGIC).putLong(group)
                .putInt(Generations.range(at.term())).putLong(stamp.id());
        all.putInt(checksum(all.slice(0, CONTENT_BYTES))).flip();
        disk.createDirectories(directory);
        disk.delete(temporary());
        try (DiskFile file = disk.create(temporary())) {
            file.write(all, 0);
            file.force();
        }
        disk.rename(temporary(), path());
        disk.syncDirectory(directory);
    }

    /** Deletes the file durably. The group must have no log on this host. */
    public void delete() throws IOException {
        if (disk.exists(path()) || disk.exists(temporary())) {
            disk.delete(temporary());
            disk.delete(path());
            disk.syncDirectory(directory);
        }
    }

    private Path path() {
        return directory.resolve(Long.toHexString(group) + ".agreed");
    }

    private Path temporary() {
        return directory.resolve(Long.toHexString(group) + ".agreed.tmp");
    }
}
