// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raft.model.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The rows of a directory state's sessions and timers, and their file in a save. Belongs to the thread that calls the state machine. */
public final class SavedSessions {
    /** Sorted, so that equal tables give equal files. Bare arrays, because each timer has a row, and there may be millions. */
    private final Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compare);

    public void change(Map<Bytes, Bytes> put, Set<Bytes> deleted) {
        put.forEach((key, value) -> rows.put(key.toByteArray(), value.toByteArray()));
        deleted.forEach(key -> rows.remove(key.toByteArray()));
    }

    public void read(BiConsumer<Bytes, Bytes> reader) {
        rows.forEach((key, value) -> reader.accept(Bytes.wrap(key), Bytes.wrap(value)));
    }

    /** Returns the size of the file; 0 if it needs none. The manifest has its version and its checksum. */
    long save(Path file) throws IOException {
        if (rows.isEmpty()) {
            return 0;
        }
        try (var out = new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(file)))) {
            out.writeInt(rows.size());
            for (Map.Entry<byte[], byte[]> row : rows.entrySet()) {
                for (byte[] field : List.of(row.getKey(), row.getValue())) {
                    out.writeInt(field.length);
                    out.write(field);
                }
            }
        }
        return Files.size(file);
    }

    void load(Path file) throws IOException {
        rows.clear();
        if (FileTree.REAL_DISK.exists(file)) {
            try (var in = new DataInputStream(
                    new BufferedInputStream(Files.newInputStream(file)))) {
                for (int left = in.readInt(); left > 0; left--) {
                    rows.put(readField(in), readField(in));
                }
            }
        }
    }

    private static byte[] readField(DataInputStream in) throws IOException {
        int size = in.readInt();
        byte[] field = in.readNBytes(Math.max(0, size));
        if (field.length != size) {
            throw new InvalidFilesException(
                    "the saved session table is corrupt: a field has " + field.length
                            + " bytes, expected " + size);
        }
        return field;
    }
}
