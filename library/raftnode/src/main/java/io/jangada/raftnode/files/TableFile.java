// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.files;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A row for each group, in one small file, so that the groups share an fsync. The file has a version, its owner, and the rows. Thread-safe:
 * a concurrent map, and a lock while it writes.
 */
public final class TableFile<T> {
    private static final int VERSION = 1;

    private final SmallFile file;
    private final WalIdentity owner;
    private final BiConsumer<T, FieldWriter> writer;
    private final Map<Long, T> rows;
    /** The content of the file. Written under the lock, read by any thread. */
    private volatile Map<Long, T> saved = Map.of();

    /** Reads the file, which need not exist. Blocks. */
    public TableFile(SmallFile file, WalIdentity owner, Function<FieldReader, T> reader,
            BiConsumer<T, FieldWriter> writer) throws IOException {
        this.file = file;
        this.owner = owner;
        this.writer = writer;
        Optional<Bytes> content = file.read();
        try {
            if (content.isPresent()) {
                saved = decode(new FieldReader(content.get()), reader);
            }
        } catch (MalformedFieldException malformed) {
            file.ifDamaged().handle(file.path(), String.valueOf(malformed.getMessage()));
        }
        rows = new ConcurrentHashMap<>(saved);
    }

    private Map<Long, T> decode(FieldReader in, Function<FieldReader, T> reader)
            throws IOException {
        int version = in.int32();
        if (version != VERSION) {
            throw new IOException(file.path() + " has version " + version
                    + ", but this release reads version " + VERSION
                    + ": use the release that wrote the file");
        }
        WalIdentity written = new WalIdentity(in.int64(), in.int64());
        if (!written.equals(owner)) {
            throw new IOException(file.path() + " belongs to " + written + ", not to " + owner
                    + ": check the directory, the cluster ID and the member ID");
        }
        return in.map(Integer.MAX_VALUE, () -> reader.apply(in));
    }

    /** The present rows by group, which the caller may change. */
    public Map<Long, T> rows() {
        return rows;
    }

    /** The durable rows, which the caller must not change. */
    public Map<Long, T> saved() {
        return saved;
    }

    public boolean isSaved(long group) {
        return Objects.equals(rows.get(group), saved.get(group));
    }

    /** Makes the row of {@code group} durable. Blocks if it has changed. */
    public void save(long group) throws IOException {
        if (!isSaved(group)) {
            synchronized (this) {
                if (!isSaved(group)) {
                    write(rows);
                }
            }
        }
    }

    /** Replaces the file with {@code next}, durably. The {@link #rows} stay. Blocks. */
    public synchronized void write(Map<Long, T> next) throws IOException {
        Map<Long, T> all = new HashMap<>(next);
        FieldWriter out = new FieldWriter().int32(VERSION).int64(owner.clusterId())
                .int64(owner.memberId());
        file.replace(out.map(all, row -> writer.accept(row, out)).toBytes());
        saved = all;
    }
}
