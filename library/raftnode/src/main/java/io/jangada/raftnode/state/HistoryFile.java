// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.files.TableFile;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps the {@link OwnHistory} of all groups beyond the compaction of their logs. Thread-safe, like its {@link TableFile}. */
public final class HistoryFile {
    private static final Logger LOGGER = System.getLogger(HistoryFile.class.getName());

    /**
     * The history of one log.
     *
     * @param at the entry or the snapshot that has brought the ID
     * @param number the ID; 0 if the first entry with data after {@code at} carries it
     */
    record Row(EntryId at, long number) {}

    private final TableFile<Row> file;

    /** Reads the file. Blocks. */
    public HistoryFile(Disk disk, Path directory, WalIdentity owner) throws IOException {
        file = new TableFile<>(HostFile.HISTORIES.file(disk, directory), owner,
                in -> new Row(in.entryId(), in.int64()),
                (row, out) -> out.entryId(row.at()).int64(row.number()));
    }

    /** Records durably that {@code group} begins a new history after the entry {@code last}. Call it before the group starts. Blocks. */
    public void beginAfter(long group, EntryId last) throws IOException {
        put(group, new Row(last, 0));
        save(group);
    }

    Optional<Row> get(long group) {
        return Optional.ofNullable(file.rows().get(group));
    }

    void put(long group, Row row) {
        file.rows().put(group, row);
    }

    /** Drops the row of {@code group} with the next save. */
    public void remove(long group) {
        file.rows().remove(group);
    }

    /** Makes the row of {@code group} durable. Blocks if it has changed. */
    void save(long group) throws IOException {
        file.save(group);
    }

    /** Whether all rows are durable. */
    public boolean isSaved() {
        return file.rows().equals(file.saved());
    }

    /** Tries to make all rows durable. Blocks if one has changed. */
    public synchronized void maybeSave() {
        try {
            if (!isSaved()) {
                file.write(file.rows());
            }
        } catch (IOException failed) { // The log reports a disk that fails or is full.
            LOGGER.log(Level.DEBUG, "failed to store the history IDs, will retry", failed);
        }
    }
}
