// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.model.Entry;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEvent;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.storage.GroupStorage;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;

/** Reads pages of a group's log for its storage, in the background. Belongs to the node loop. */
record PageReader(Group group, Inbox inbox, GroupStorage storage, StoredGroup stored) {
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
                inbox.post(() -> loaded(page));
            } catch (IOException failed) {
                inbox.post(() -> failed(from, failed));
            } catch (RuntimeException unexpected) {
                inbox.fail(unexpected);
            }
        });
    }

    private void loaded(List<Entry> page) {
        storage.pages().loaded(page);
        group.node().entriesLoaded();
    }

    /* A follower can get a snapshot instead, but the state machine cannot go on. */
    private void failed(long from, IOException failure) {
        long applied = group.core().basicStatus().applied();
        if (from > applied) {
            inbox.fail(failure);
            return;
        }
        LOGGER.log(group.level(Level.ERROR, "old entries cannot be read"),
                "old entries cannot be read, lagging members get a snapshot group="
                        + group.id() + " index=" + from
                        + " hint=\"this member failed to read old entries from its"
                        + " WAL, so followers that need them get a snapshot instead. Check the disk\"",
                failure);
        group.readFailed();
        inbox.post(new GroupEvent.CompactionWanted(applied));
        storage.pages().loaded(List.of());
    }
}
