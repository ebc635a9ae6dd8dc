// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.Arrays;

/**
 * The compacted puts that still have a row, although a later change has replaced them. The link of that change names the put, and the
 * {@link Compactor} has deleted all puts that the links before its last finished compaction name. Belongs to one thread.
 *
 * <p>Call {@link #add} for the changes after the compact revision, then {@link #finish}, and then ask about puts.
 */
final class ReplacedPuts {
    /** A position takes 8 bytes, and several hashes may run at once. */
    static final int COUNT_MAX = (int) Math.min(Runtime.getRuntime().maxMemory() / 64 / Long.BYTES,
            1 << 26);
    private static final int SUB_BITS = 16;

    private final long compactRevision;
    private final long revision;
    private final int countMax;
    /** The puts' main and sub revisions. {@link #finish} sorts them. */
    private long[] positions = new long[64];
    private int count;
    private boolean isComplete = true;

    /** Collects up to {@code countMax} puts up to {@code compactRevision} that a change up to {@code revision} has replaced. */
    ReplacedPuts(long compactRevision, long revision, int countMax) {
        this.compactRevision = compactRevision;
        this.revision = revision;
        this.countMax = countMax;
    }

    /** Adds the put that {@code change} has replaced, if it belongs to this set. */
    void add(Link change) {
        ChangeId put = change.previous();
        if (change.id().main() > revision || !put.isPut() || put.main() > compactRevision
                || !fits(put)) {
            return;
        }
        if (count == countMax) {
            isComplete = false;
            return;
        }
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, Math.min(countMax, 2 * count));
        }
        positions[count++] = position(put);
    }

    /** Adds the changes up to the compact revision that the compactor of {@code state} may not have read yet. */
    void finish(Reads state) {
        long from = Math.max(0, Math.min(compactRevision, Compactor.finishedRevision(state)));
        try (Cursor rows = state.reader().scan(Table.HISTORY, Rows.historyFrom(from),
                Rows.historyFrom(compactRevision + 1))) {
            for (; rows.isValid() && isComplete; rows.next()) {
                add(Reads.link(rows));
            }
        }
        Arrays.sort(positions, 0, count);
    }

    boolean contains(ChangeId put) {
        return fits(put) && Arrays.binarySearch(positions, 0, count, position(put)) >= 0;
    }

    /** Whether {@code put} may be replaced even if this set does not contain it. The caller must then look up its key. */
    boolean mayLack(ChangeId put) {
        return !isComplete || !fits(put);
    }

    private static boolean fits(ChangeId put) {
        return put.sub() >>> SUB_BITS == 0 && put.main() >>> (Long.SIZE - SUB_BITS) == 0;
    }

    private static long position(ChangeId put) {
        return put.main() << SUB_BITS | put.sub();
    }
}
