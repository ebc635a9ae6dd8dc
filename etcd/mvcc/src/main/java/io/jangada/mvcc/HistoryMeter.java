// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures the {@link HistorySize} of a store. A compaction frees the puts that the changes up to its revision have replaced, and the
 * tombstones before its revision ({@link Compactor}). So the meter reads each change, and looks up the put that it has replaced.
 *
 * <p>It keeps the sums for spans of revisions, so a measurement reads only the changes since the last one. A span has about a thousandth
 * of the store's bytes. Thread-safe by its monitor; the states must follow each other in one history.
 */
final class HistoryMeter {
    /** One call reads about this much. */
    static final long STEP_BYTES = 1 << 20;
    private static final int SPANS_PER_STORE = 1_024;

    /** The revisions after the compact revision, without a gap. */
    private final Deque<Span> spans = new ArrayDeque<>();
    /** The rows that remain of the compact revision. Null unless that compaction was finished. */
    private @Nullable Span finished;

    /**
     * The revisions from {@code first} to {@code last}.
     *
     * @param readBytes their changes, and the puts that these have replaced
     * @param historyBytes those replaced puts, and the tombstones among the changes
     * @param keptBytes the tombstones of the last revision, which a compaction at that revision keeps
     */
    private record Span(long first, long last, long readBytes, long historyBytes, long keptBytes) {
        static Span emptyAt(long first) {
            return new Span(first, first - 1, 0, 0, 0);
        }
    }

    /** Reads further changes of the latest state of {@code store}. */
    synchronized HistorySize step(MvccStore store) {
        try (ReadView view = store.view()) {
            Reads state = view.reads();
            long storeBytes = LiveBytes.load(state, Compactor.finishedRevision(state), 0).usage()
                    .bytes();
            dropCompacted(state);
            addNew(state, storeBytes / SPANS_PER_STORE);
            return size(storeBytes, compacted(state), lastRevision(state) >= state.revision());
        }
    }

    private void dropCompacted(Reads state) {
        while (!spans.isEmpty() && spans.getFirst().first() <= state.compactRevision()) {
            long last = spans.removeFirst().last();
            if (last > state.compactRevision()) {
                spans.addFirst(whole(state, state.compactRevision() + 1, last));
            }
        }
    }

    private void addNew(Reads state, long spanBytes) {
        long leftBytes = STEP_BYTES;
        while (leftBytes > 0 && lastRevision(state) < state.revision()) {
            boolean hasRoom = !spans.isEmpty() && spans.getLast().readBytes() < spanBytes;
            Span begun = hasRoom ? spans.getLast() : Span.emptyAt(lastRevision(state) + 1);
            Span longer = extended(state, begun, state.revision(),
                    Math.min(spanBytes, begun.readBytes() + leftBytes));
            if (hasRoom) {
                spans.removeLast();
            }
            spans.addLast(longer);
            leftBytes -= longer.readBytes() - begun.readBytes();
        }
    }

    private long lastRevision(Reads state) {
        return spans.isEmpty() ? Math.max(0, state.compactRevision()) : spans.getLast().last();
    }

    /* An unfinished compaction deletes rows between any two measurements, so its sum is not kept. */
    private Span compacted(Reads state) {
        long revision = Math.max(0, state.compactRevision());
        long finishedRevision = Math.max(0, Compactor.finishedRevision(state));
        if (finishedRevision < revision) {
            return whole(state, finishedRevision, revision);
        }
        if (finished == null || finished.last() != revision) {
            finished = whole(state, revision, revision);
        }
        return finished;
    }

    private HistorySize size(long storeBytes, Span compacted, boolean isComplete) {
        long laterBytes = spans.stream().mapToLong(Span::historyBytes).sum();
        long currentBytes = storeBytes - compacted.historyBytes() - laterBytes;
        List<HistorySize.Cut> cuts = new ArrayList<>();
        cuts.add(new HistorySize.Cut(compacted.last(), laterBytes + compacted.keptBytes()));
        for (Span span : spans) {
            laterBytes -= span.historyBytes();
            long keptBytes = laterBytes + span.keptBytes();
            if (keptBytes < cuts.getLast().keptBytes()) {
                cuts.add(new HistorySize.Cut(span.last(), keptBytes));
            }
        }
        return new HistorySize(currentBytes, cuts, isComplete);
    }

    private static Span whole(Reads state, long first, long last) {
        return extended(state, Span.emptyAt(first), last, Long.MAX_VALUE);
    }

    /** Adds whole revisions to {@code span}, until it has {@code readBytesMax} or reaches {@code lastMax}. */
    private static Span extended(Reads state, Span span, long lastMax, long readBytesMax) {
        long last = span.last();
        long readBytes = span.readBytes();
        long historyBytes = span.historyBytes();
        long keptBytes = 0;
        try (Cursor rows = state.reader().cursor(Table.HISTORY, Rows.historyFrom(last + 1),
                Rows.historyFrom(lastMax + 1))) {
            for (; rows.isValid(); rows.next()) {
                Link link = Reads.link(rows);
                if (link.id().main() != last) {
                    if (readBytes >= readBytesMax) {
                        return new Span(span.first(), last, readBytes, historyBytes, keptBytes);
                    }
                    last = link.id().main();
                    keptBytes = 0;
                }
                int ownBytes = Usage.changeBytes(link, rows.valueBytes());
                int replacedBytes = replacedBytes(state, link.previous());
                int tombstoneBytes = link.id().isPut() ? 0 : ownBytes;
                readBytes += ownBytes + replacedBytes;
                historyBytes += replacedBytes + tombstoneBytes;
                keptBytes += tombstoneBytes;
            }
        }
        return new Span(span.first(), lastMax, readBytes, historyBytes,
                last == lastMax ? keptBytes : 0);
    }

    /* The row is missing if a compaction has deleted it. */
    private static int replacedBytes(Reads state, ChangeId previous) {
        return previous.isPut()
                ? state.reader().get(Table.HISTORY, previous.row())
                        .map(row -> Usage.changeBytes(Version.link(row), row.size())).orElse(0)
                : 0;
    }
}
