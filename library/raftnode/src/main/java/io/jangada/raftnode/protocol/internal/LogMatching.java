// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.SnapshotFile;
import io.jangada.wal.StoredGroup;
import java.io.IOException;

/**
 * Compares the terms of a stored log with those of its mark and of a state (Raft thesis 3.5). The methods block, and change nothing.
 *
 * <p>Terms cannot reveal every foreign state. These pass: a history with the same terms, a state that ends before the log's mark, a state
 * beyond the log or a snapshot beyond the commit index in a later term, and a state with term 0.
 */
public final class LogMatching {
    private LogMatching() {}

    /**
     * The last index of {@code log} that counts. Terms never decrease along a log. So entries that begin with an earlier term than the
     * mark come from the log that a snapshot replaced.
     */
    public static long lastIndex(StoredGroup log) throws IOException {
        EntryId mark = log.mark().id();
        boolean isReplaced = log.lastIndex() > mark.index() && !Generations.isEmptyStart(mark)
                && term(log, mark.index() + 1) < mark.term();
        return isReplaced ? mark.index() : log.lastIndex();
    }

    /**
     * Throws if a state that has applied {@code applied} contradicts {@code log}. An entry that looks uncommitted counts too, because the
     * stored commit index may lag. Nothing proves which of the two is right, so the member must neither combine them nor drop one.
     */
    public static void checkState(StoredGroup log, EntryId applied) throws IOException {
        check(log, applied.index() <= lastIndex(log) ? applied.index() : commit(log), applied,
                "the state machine");
    }

    /** Throws if {@code file} contradicts the committed entries of {@code log}. A leader's snapshot may replace the other entries. */
    public static void checkSnapshot(StoredGroup log, SnapshotFile file) throws IOException {
        check(log, Math.min(file.id().index(), commit(log)), file.id(),
                "the snapshot " + file.path());
    }

    /** Throws unless the log's entry at {@code index} can be {@code last}, or come before it. */
    private static void check(StoredGroup log, long index, EntryId last, String holder)
            throws IOException {
        if (last.term() == 0 || index < Math.max(log.mark().index(), 1)) {
            return;
        }
        long logged = term(log, index);
        if (index == last.index() ? logged != last.term() : logged > last.term()) {
            throw new IOException("group " + log.group()
                    + ": the log and the state do not match: the log has entry " + index
                    + " with term " + logged + ", but " + holder + " reports entry " + last.index()
                    + " with term " + last.term()
                    + ". They come from different histories, for example because old files were put back."
                    + " Keep both, and put back the WAL and the state that belong together. If those are lost and another"
                    + " member leads, remove this member and add it again. Otherwise restore a backup");
        }
    }

    private static long commit(StoredGroup log) throws IOException {
        return Math.max(log.mark().index(), Math.min(log.hardState().commit(), lastIndex(log)));
    }

    private static long term(StoredGroup log, long index) throws IOException {
        return index == log.mark().index()
                ? log.mark().id().term()
                : log.read(index, 0).get(0).term();
    }
}
