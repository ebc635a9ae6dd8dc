// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.StoredGroup;
import java.io.IOException;

/**
 * Compares the terms of a stored log with those of its mark and of a state (Raft thesis 3.5). The methods block, and change nothing.
 *
 * <p>Two histories can have the same terms, for example before and after the wipe of an only voter. This class cannot tell those apart. A
 * state with term 0 matches every log.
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
     * Whether {@code log} has a different entry at the index of {@code applied}. If {@link #requireOneHistory} passes, a leader has
     * replaced that entry before it was committed, and the log is an older copy.
     */
    public static boolean conflicts(StoredGroup log, EntryId applied) throws IOException {
        return applied.term() > 0 && applied.index() > log.mark().index()
                && applied.index() <= lastIndex(log)
                && term(log, applied.index()) != applied.term();
    }

    /**
     * Throws if {@code applied} contradicts the committed entries of {@code log}. Nothing proves which of the two is right, so the member
     * must neither combine them nor drop one for a repair.
     */
    public static void requireOneHistory(StoredGroup log, EntryId applied) throws IOException {
        long commit = Math.max(log.mark().index(),
                Math.min(log.hardState().commit(), lastIndex(log)));
        long index = Math.min(applied.index(), commit);
        if (applied.term() == 0 || index < Math.max(log.mark().index(), 1)) {
            return;
        }
        long logged = term(log, index);
        if (index == applied.index() ? logged != applied.term() : logged > applied.term()) {
            throw new IOException("group " + log.group()
                    + ": the log and the state do not match: the log has committed entry " + index
                    + " with term " + logged + ", but the state reports entry " + applied.index()
                    + " with term " + applied.term()
                    + ". They come from different histories, for example because an old WAL was put back."
                    + " Keep both, and put back the WAL and the state that belong together. If those are lost and another"
                    + " member leads, remove this member and add it again. Otherwise restore a backup");
        }
    }

    private static long term(StoredGroup log, long index) throws IOException {
        return index == log.mark().index()
                ? log.mark().id().term()
                : log.read(index, 0).get(0).term();
    }
}
