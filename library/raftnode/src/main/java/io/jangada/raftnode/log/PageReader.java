// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.model.Entry;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.group.GroupParts;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Reads pages of a group's log for its storage, off the node loop. Belongs to the node loop.
 *
 * @param unreadable gets the index of an applied entry that the disk cannot give back
 */
record PageReader(GroupParts parts, Node node, LongConsumer unreadable) {

    private static final Logger LOGGER = System.getLogger(PageReader.class.getName());
    private static final long PAGE_BYTES_MAX = 4 << 20;
    /** All pages of a group together take at most a quarter of its memory for the log. */
    private static final int PAGES_PER_LOG = 16;

    /** Begins to read the page that begins at {@code from}. */
    void read(long from) {
        StoredGroup stored = parts.host().writer().stored(parts.config().group());
        long bytes = Math.min(PAGE_BYTES_MAX, parts.storage().bytesMax() / PAGES_PER_LOG);
        // Only the entries before these are committed for certain. A leader may replace later ones during the read.
        long end = parts.storage().firstIndexInMemory();
        parts.storage().place().read(() -> {
            try {
                List<Entry> page = stored.read(from, bytes).stream()
                        .filter(entry -> entry.index() < end).toList();
                parts.nodeLoop().execute(() -> loaded(page));
            } catch (IOException failed) {
                parts.nodeLoop().execute(() -> failed(from, failed));
            } catch (RuntimeException unexpected) {
                parts.failed().accept(unexpected);
            }
        });
    }

    private void loaded(List<Entry> page) {
        parts.storage().pages().loaded(page);
        node.entriesLoaded();
    }

    /* A follower can get a snapshot instead, but the state machine cannot go on. */
    private void failed(long from, IOException failure) {
        long applied = node.status().applied();
        if (from > applied) {
            parts.failed().accept(failure);
            return;
        }
        LOGGER.log(parts.standing().level(Level.ERROR, "old entries cannot be read"),
                "old entries cannot be read, lagging members get a snapshot group="
                        + parts.config().group() + " index=" + from,
                failure);
        parts.standing().failedToRead(parts.host().loops().clock().nanos());
        unreadable.accept(applied);
        parts.storage().pages().loaded(List.of());
    }
}
