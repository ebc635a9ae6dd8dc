// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code recent} among a group's saves. It has the numbers of the last 16 saves that this directory has written, 8 bytes each.
 *
 * <p>A backup that is copied over a used directory leaves two saves side by side, and both may have a term and an index of the log. But the
 * backup replaces this file, as it replaces the log. So the file tells which save belongs to the log, and which are that save's
 * predecessors. If the file is missing or corrupt, it names no save, and the log alone decides.
 *
 * <p>Thread-safe: one lock. The methods block.
 */
record RecentSaves(FileSets sets) {
    private static final int COUNT = 16;

    /** The directories of the saves, which may be gone. */
    synchronized List<Path> read() throws IOException {
        ByteBuffer stored = ByteBuffer.allocate(COUNT * Long.BYTES);
        if (sets.disk.exists(path())) {
            try (DiskFile file = sets.disk.open(path())) {
                file.read(stored, 0);
            }
        }
        List<Path> saves = new ArrayList<>();
        for (stored.flip(); stored.remaining() >= Long.BYTES;) {
            saves.add(sets.root.resolve(HexFormat.of().toHexDigits(stored.getLong())));
        }
        return saves;
    }

    /** Adds {@code next}, and keeps {@code last}, however many attempts have failed since. Not durable before {@link #force}. */
    synchronized void add(Path next, @Nullable Path last) throws IOException {
        ByteBuffer numbers = ByteBuffer.allocate(COUNT * Long.BYTES);
        Stream.of(Stream.of(next), Stream.ofNullable(last), read().stream()).flatMap(all -> all)
                .distinct().limit(COUNT).forEach(save -> numbers.putLong(FileSets.numberOf(save)));
        try (DiskFile file = sets.disk.exists(path())
                ? sets.disk.open(path())
                : sets.disk.create(path())) {
            file.write(numbers.clear(), 0);
        }
    }

    synchronized void force() throws IOException {
        try (DiskFile file = sets.disk.open(path())) {
            file.force();
        }
    }

    private Path path() {
        return HostFile.RECENT_SAVES.in(sets.root);
    }
}
