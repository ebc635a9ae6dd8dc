// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.storage.MirroredFile;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the {@link OwnHistory} of all groups beyond the compaction of their logs. One file has all groups, so that they share an fsync.
 * Thread-safe: a concurrent map, and a lock while it writes.
 */
public final class HistoryFile {
    /** The name of the file, in the log's directory. */
    public static final String NAME = "histories";
    private static final Logger LOGGER = System.getLogger(HistoryFile.class.getName());
    /** One bad sector must not damage both copies. */
    private static final int SECTOR_BYTES = 4_096;

    /**
     * The history of one log.
     *
     * @param at the entry or the snapshot that has brought the ID
     * @param number the ID; 0 if the first entry with data after {@code at} carries it
     */
    record Row(EntryId at, long number) {}

    private final MirroredFile file;
    private final Map<Long, Row> rows;
    /** The content of the file. Written under the lock, read by any thread. */
    private volatile Map<Long, Row> saved;

    /** Reads the file. Blocks. */
    public HistoryFile(Disk disk, Path directory, WalIdentity owner) throws IOException {
        file = new MirroredFile(disk, directory, NAME, owner, SECTOR_BYTES);
        saved = file.read(in -> new Row(in.entryId(), in.int64()),
                "this host cannot tell to which history its logs belong. Move the file away, so that the"
                        + " host can start without it. Its groups keep their data, and their peers restore the IDs by a repair");
        rows = new ConcurrentHashMap<>(saved);
    }

    /** Records durably that {@code group} begins a new history after the entry {@code last}. Call it before the group starts. Blocks. */
    public void beginAfter(long group, EntryId last) throws IOException {
        put(group, new Row(last, 0));
        save(group);
    }

    Optional<Row> get(long group) {
        return Optional.ofNullable(rows.get(group));
    }

    void put(long group, Row row) {
        rows.put(group, row);
    }

    /** Drops the row of {@code group} with the next save. */
    public void remove(long group) {
        rows.remove(group);
    }

    /** Makes the row of {@code group} durable. Blocks if it has changed. Each attempt writes a new file, so none repeats a failed fsync. */
    void save(long group) throws IOException {
        if (!isSaved(group)) {
            synchronized (this) {
                if (!isSaved(group)) {
                    write();
                }
            }
        }
    }

    private boolean isSaved(long group) {
        return get(group).equals(Optional.ofNullable(saved.get(group)));
    }

    /** Whether all rows are durable. */
    public boolean isSaved() {
        return rows.equals(saved);
    }

    /** Tries to make all rows durable. Blocks if one has changed. */
    public synchronized void maybeSave() {
        try {
            if (!isSaved()) {
                write();
            }
        } catch (IOException failed) { // The log reports a disk that fails or is full.
            LOGGER.log(Level.DEBUG, "failed to store the history IDs, will retry", failed);
        }
    }

    private void write() throws IOException {
        Map<Long, Row> all = new HashMap<>(rows);
        file.write(all, (row, out) -> out.entryId(row.at()).int64(row.number()));
        saved = all;
    }
}
