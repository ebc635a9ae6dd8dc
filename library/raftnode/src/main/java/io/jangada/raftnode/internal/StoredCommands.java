// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/** Searches the commands in the log of a stopped host. Stateless; blocks. */
public final class StoredCommands {
    private static final long PAGE_BYTES = 4 << 20;

    private StoredCommands() {}

    /** Whether {@code log} has a command from a later term than {@code term}, committed or not, whose proposed bytes match. */
    public static boolean anyAfterTerm(StoredGroup log, long term, Predicate<Bytes> matches)
            throws IOException {
        for (long last = log.mark().id().index(); last < log.lastIndex();) {
            List<Entry> page = log.read(last + 1, PAGE_BYTES);
            if (page.stream().anyMatch(entry -> entry.term() > term
                    && entry.type() == EntryType.NORMAL && !entry.data().isEmpty()
                    && matches.test(Envelope.body(entry.data())))) {
                return true;
            }
            last = page.getLast().index();
        }
        return false;
    }
}
