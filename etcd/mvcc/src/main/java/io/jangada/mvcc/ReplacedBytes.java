// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The size of the key-values that recent changes have overwritten or deleted, summed over spans of
 * revisions. A transaction knows this size without an extra read. A compaction needs it to count
 * the bytes that it frees, and would otherwise have to look up each row that it deletes.
 *
 * <p>The spans are kept only in memory, so they do not cover changes from before the store was
 * opened. Belongs to the apply loop.
 */
final class ReplacedBytes {
    /** Marks the size as unknown: the changes were imported. */
    static final long UNKNOWN = -1;
    /** A span takes no further transaction once it has this many changes. */
    static final int SPAN_CHANGES = 256;
    /**
     * The maximum number of spans. Together they take less than 2 MiB, and cover eight million
     * changes.
     */
    static final int SPANS_MAX = 1 << 15;

    private final Deque<Span> spans = new ArrayDeque<>();

    /** A run of consecutive revisions, with the bytes that they replaced. */
    static final class Span {
        private final long firstRevision;
        private long lastRevision;
        private int changes;
        private long bytes;

        private Span(long firstRevision) {
            this.firstRevision = firstRevision;
        }

        long lastRevision() {
            return lastRevision;
        }

        long bytes() {
            return bytes;
        }
    }

    /** The sum of two sizes; {@link #UNKNOWN} if either is unknown. */
    private static long sum(long bytes, long moreBytes) {
        return bytes == UNKNOWN || moreBytes == UNKNOWN ? UNKNOWN : bytes + moreBytes;
    }

    /**
     * Records the next {@code revision}, with its number of {@code changes} and the {@code bytes}
     * that they replaced.
     */
    void add(long revision, int changes, long bytes) {
        Span last = spans.peekLast();
        if (last == null || last.changes >= SPAN_CHANGES) {
            if (spans.size() == SPANS_MAX) {
                spans.removeFirst();
            }
            last = new Span(revision);
            spans.addLast(last);
        }
        last.lastRevision = revision;
        last.changes += changes;
        last.bytes = sum(last.bytes, bytes);
    }

    /**
     * Removes the span that begins at {@code revision}, and returns it if its size is known and it
     * is within the limits; otherwise null. A compaction calls this for each revision that it
     * reaches.
     */
    @Nullable
    Span take(long revision, long lastRevisionMax, int changesMax) {
        Span first = spans.peekFirst();
        if (first == null || first.firstRevision != revision) {
            return null;
        }
        spans.removeFirst();
        return first.lastRevision <= lastRevisionMax
                && first.changes <= changesMax && first.bytes != UNKNOWN ? first : null;
    }

    void clear() {
        spans.clear();
    }
}
