// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/** Tells in which format a log was begun, without opening the log. Changes nothing. Stateless. */
public final class WalFormat {
    private WalFormat() {}

    /**
     * The format version of the oldest segment in {@code directory}; empty if there is none, or its header is damaged.
     *
     * @throws WalVersionException if this program cannot read that format
     * @throws WalIdentityException if the log belongs to another member
     */
    public static OptionalInt oldest(Disk disk, Path directory, WalIdentity identity)
            throws IOException {
        List<Long> sequences = SegmentHeader.sequences(disk.list(directory));
        if (sequences.isEmpty()) {
            return OptionalInt.empty();
        }
        Path path = directory.resolve(SegmentHeader.fileName(sequences.getFirst()));
        try (DiskFile file = disk.open(path)) {
            return OptionalInt
                    .of(SegmentHeader.read(file, path, identity, sequences.getFirst()).version());
        } catch (WalCorruptException _) { // Wal.open reports the damage.
            return OptionalInt.empty();
        }
    }
}
