// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Saves the readable entries of a group whose log is damaged, for a repair by hand. No program reads the file. Each entry has its term and
 * index in eight bytes each, 1 for a change of members or 0 in one, the length of its data in four, and the data. Immutable.
 */
record Salvage(Disk disk, Path file) {
    /** Writes the file durably, and returns true. If all entries are readable after all, it leaves no file. Blocks. */
    boolean maybeSave(StoredGroup stored) throws IOException {
        Path directory = requireNonNull(file.getParent());
        disk.createDirectories(directory);
        disk.delete(file);
        boolean isDamaged = false;
        try (DiskFile out = disk.create(file)) {
            boolean hasGaps = copy(stored, out);
            out.force();
            isDamaged = hasGaps;
        } finally {
            if (!isDamaged) {
                disk.delete(file);
            }
        }
        disk.syncDirectory(directory);
        return isDamaged;
    }

    private static boolean copy(StoredGroup stored, DiskFile out) throws IOException {
        boolean hasGaps = false;
        long end = 0;
        for (long index = stored.mark().index() + 1; index <= stored.lastIndex(); index++) {
            Bytes encoded = read(stored, index);
            hasGaps |= encoded.isEmpty();
            out.write(encoded.asByteBuffer(), end);
            end += encoded.size();
        }
        return hasGaps;
    }

    private static Bytes read(StoredGroup stored, long index) throws IOException {
        try {
            Entry entry = stored.read(index, 1).getFirst();
            return new FieldWriter().entryId(entry.id()).flag(entry.type() != EntryType.NORMAL)
                    .sizedBytes(entry.data()).toBytes();
        } catch (NoSuchFileException gone) {
            return Bytes.EMPTY;
        } catch (FileSystemException | ClosedChannelException | InterruptedIOException notOpened) {
            throw notOpened; // Too many open files, for example. The entry may be intact.
        } catch (IOException damaged) {
            return Bytes.EMPTY;
        }
    }
}
