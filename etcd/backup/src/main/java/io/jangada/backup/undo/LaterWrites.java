// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.undo.KeyMarks.Mark;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The writes to the selected keys after the moment. Until {@link #read} is called, it knows of none.
 *
 * <p>The puts are enough: if a key of the moment gets a later create revision, it was deleted in between.
 */
final class LaterWrites implements AutoCloseable {
    private final LiveKeys cluster;
    private final ClusterHistory history;
    private final Path tempDir;
    private final long momentRevision;
    private final ClusterPuts puts;
    private final KeyMarks marks;
    /** Each key that {@link #read} saw created, once, without its value. */
    private final KeyFile created;
    private boolean isFollowing;

    LaterWrites(LiveKeys cluster, ClusterHistory history, long momentRevision, Path tempDir,
            Progress progress)
            throws IOException {
        this.cluster = cluster;
        this.history = history;
        this.tempDir = tempDir;
        this.momentRevision = momentRevision;
        puts = new ClusterPuts(history, cluster.range(), momentRevision, tempDir, progress);
        created = new KeyFile(tempDir);
        marks = new KeyMarks(tempDir);
    }

    /**
     * Reads the history up to now, and then follows the cluster. If the cluster cannot send it all, the backup supplies the beginning.
     *
     * @return the first gap, if a revision is in neither. The writes after a gap are read too.
     */
    Optional<UnknownHistory> read(@Nullable BackupHistory backup) throws IOException {
        Optional<UnknownHistory> gap = readCluster();
        if (gap.isPresent() && backup != null) {
            long reached = backup.readPuts(momentRevision, this::markAndList);
            puts.skipTo(reached);
            gap = readCluster();
            if (gap.isPresent()) {
                backup.readPutsAcrossGaps(reached, this::markAndList);
            }
        }
        if (gap.isPresent()) {
            do {
                markKeysAt(cluster.call(puts::skipGap));
            } while (readCluster().isPresent());
        }
        isFollowing = true;
        return gap;
    }

    private Optional<UnknownHistory> readCluster() {
        try {
            cluster.run(side -> puts.readTo(side, side.revision(), this::markAndList));
            return Optional.empty();
        } catch (UnknownHistory gap) {
            return Optional.of(gap);
        }
    }

    /* The keys at the end of a gap show some of the writes inside it. */
    private void markKeysAt(long revision) throws IOException {
        try (KeyFile keys = new KeyFile(tempDir)) {
            history.read(revision, keys);
            keys.forEach(key -> {
                if (key.getModRevision() > momentRevision) {
                    markAndList(key);
                }
            });
        }
    }

    private void markAndList(KeyValue put) {
        if (mark(put) && put.getCreateRevision() > momentRevision) {
            created.add(KeyValue.newBuilder().setKey(put.getKey()).build());
        }
    }

    private boolean mark(KeyValue put) {
        return cluster.selects(put.getKey())
                && marks.add(put.getKey(),
                        put.getCreateRevision() > momentRevision ? Mark.CREATED : Mark.CHANGED);
    }

    /** Adds the keys that were created later, and that {@code past} lacks, to {@code keys}. */
    void addNewKeys(KeyFile past, KeyFile keys) {
        past.forEach(key -> {
            if (wasCreated(key)) {
                marks.add(key.getKey(), Mark.EXISTED);
            }
        });
        created.forEach(key -> {
            if (!marks.has(key.getKey(), Mark.EXISTED)) {
                keys.add(key);
            }
        });
    }

    /** Whether a client has changed the key before its first deletion. */
    boolean wasChanged(KeyValue key) {
        return marks.has(key.getKey(), Mark.CHANGED);
    }

    /** Whether a client has created the key after the moment. */
    boolean wasCreated(KeyValue key) {
        return marks.has(key.getKey(), Mark.CREATED);
    }

    /** Whether this follows the cluster, and a client has created the key after the moment. */
    boolean forbidsRevival(KeyValue key) {
        return isFollowing && wasCreated(key);
    }

    /** Reads the writes up to now. */
    void catchUp(Side side) {
        if (isFollowing) {
            puts.readTo(side, side.revision(), this::mark);
        }
    }

    /** Reads the writes before this command's own transaction, and skips that transaction. */
    void passOwnWrite(long revision) {
        if (isFollowing) {
            cluster.run(side -> puts.readTo(side, revision - 1, this::mark));
            puts.skipTo(revision);
        }
    }

    /** Stops following the cluster. */
    void allowRevivals() {
        isFollowing = false;
        puts.close();
    }

    @Override
    public void close() throws IOException {
        try (marks; created) {
            puts.close();
        }
    }
}
