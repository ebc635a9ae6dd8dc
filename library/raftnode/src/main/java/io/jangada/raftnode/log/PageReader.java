// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.model.Entry;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.storage.GroupStorage;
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
record PageReader(Group group, GroupLoop loop, GroupStorage storage, StoredGroup stored, Node node,
        LongConsumer unreadable) {

    private static final Logger LOGGER = System.getLogger(PageReader.class.getName());
    private static final long PAGE_BYTES_MAX = 4 << 20;
    /** All pages of a group together take at most a quarter of its memory for the log. */
    private static final int PAGES_PER_LOG = 16;

    /** Begins to read the page that begins at {@code from}. */
    void read(long from) {
        long bytes = Math.min(PAGE_BYTES_MAX, storage.bytesMax() / PAGES_PER_LOG);
        // Only the entries before these are committed for certain. A leader may replace later ones during the read.
        long end = storage.firstIndexInMemory();
        storage.flow().read(() -> {
            try {
                List<Entry> page = stored.read(from, bytes).stream()
                        .filter(entry -> entry.index() < end).toList();
                loop.execute(() -> loaded(page));
            } catch (IOException failed) {
                loop.execute(() -> failed(from, failed));
            } catch (RuntimeException unexpected) {
                loop.fail(unexpected);
            }
        });
    }

    private void loaded(List<Entry> page) {
        storage.pages().loaded(page);
        node.entriesLoaded();
    }

    /* A follower can get a snapshot instead, but the state machine cannot go on. */
    private void failed(long from, IOException failure) {
        long applied = node.status().applied();
        if (from > applied) {
            loop.fail(failure);
            return;
        }
        LOGGER.log(group.level(Level.ERROR, "old entries cannot be read"),
                "old entries cannot be read, lagging members get a snapshot group="
                        + group.id() + " index=" + from,
                failure);
        loop.handle(new GroupEvent.ReadFailed(loop.nanos()));
        unreadable.accept(applied);
        storage.pages().loaded(List.of());
    }
}
