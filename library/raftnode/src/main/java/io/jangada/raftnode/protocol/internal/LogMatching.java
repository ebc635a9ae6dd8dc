// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.EntryId;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Uses terms to check that a stored log continues its mark and its state (Raft thesis 3.5). The methods block, and change nothing. */
public final class LogMatching {
    /** Far below the 2^20 terms that a {@link HistoryId} tells apart. */
    private static final int SKIPPED_TERMS_MAX = 250_000;

    private LogMatching() {}

    /**
     * Draws the number of terms that a group's first election leaves out. An application's own database has neither a marker nor a history
     * ID, so only the term of its position can show that it belongs to another history (ADR 43).
     */
    public static int termsToSkip(RandomGenerator random) {
        return random.nextInt(1, SKIPPED_TERMS_MAX);
    }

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

    /** The entry at {@link #lastIndex}. */
    public static EntryId last(StoredGroup log) throws IOException {
        long index = lastIndex(log);
        return new EntryId(term(log, index), index);
    }

    /**
     * Throws if {@code log} has a different entry at the index of {@code applied}, or has committed an earlier entry in a later term. The
     * member must not combine that log with its state. It must not drop the log for a repair either, because nothing proves which of the
     * two is right. At the state's index, an entry that looks uncommitted counts too, because the stored commit index may lag.
     *
     * <p>Terms cannot reveal every foreign state. One passes if its term equals the log's, or if it ends before the log's mark. A state
     * beyond the log also passes, unless its term is below that of the last committed entry. This method does not check snapshot files.
     *
     * @param applied the state's last entry; with term 0, it tells nothing about the log
     */
    public static void require(StoredGroup log, EntryId applied) throws IOException {
        long mark = log.mark().index();
        long last = lastIndex(log);
        boolean isAhead = applied.index() > last;
        long index = isAhead
                ? Math.max(mark, Math.min(log.hardState().commit(), last))
                : applied.index();
        if (applied.term() == 0 || index < Math.max(mark, 1)) {
            return;
        }
        long logged = term(log, index);
        if (isAhead ? logged > applied.term() : logged != applied.term()) {
            throw new IOException("group " + log.group()
                    + ": the log and the state do not match: the log has entry " + index
                    + " with term " + logged + ", but the state has applied entry "
                    + applied.index()
                    + " with term " + applied.term()
                    + ". They come from different histories, for example because an old WAL was put back."
                    + " Keep both, and put back the WAL and the state that belong together. If those are lost and another"
                    + " member leads, remove this member, and add it again with an empty log and an empty state. If no member"
                    + " can lead, recover from quorum loss on another member that has the data: see \"Disaster recovery\" in the"
                    + " manual. Only if no other member has the data, restore a backup");
        }
    }

    /** Whether {@code log} has the entry {@code id}, or may have had it before its mark. */
    public static boolean covers(StoredGroup log, EntryId id) throws IOException {
        return id.index() < log.mark().index()
                ? id.term() <= log.mark().id().term()
                : id.index() <= lastIndex(log) && term(log, id.index()) == id.term();
    }

    /** Whether {@code log} lacks the entry {@code id}, but a later version of that log could have it. */
    public static boolean mayFollow(StoredGroup log, EntryId id) throws IOException {
        long committed = Math.max(log.mark().index(),
                Math.min(log.hardState().commit(), lastIndex(log)));
        return id.index() > committed && !covers(log, id)
                && (committed == 0 || id.term() >= term(log, committed));
    }

    private static long term(StoredGroup log, long index) throws IOException {
        return index == log.mark().index()
                ? log.mark().id().term()
                : log.read(index, 0).getFirst().term();
    }
}
