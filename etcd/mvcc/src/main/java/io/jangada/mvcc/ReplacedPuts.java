// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.Arrays;

/**
 * The compacted puts that still have a row, although a later change has replaced them. One pass over the recent history finds them: the
 * link of that change names the put, and the {@link Compactor} has deleted all puts that older links name. Belongs to one thread.
 */
final class ReplacedPuts {
    /** A position takes 8 bytes, and several hashes may run at once. */
    static final int COUNT_MAX = (int) Math.min(Runtime.getRuntime().maxMemory() / 64 / Long.BYTES,
            1 << 26);
    private static final int SUB_BITS = 16;

    /** The puts' main and sub revisions, in ascending order. */
    private long[] positions = new long[64];
    private int count;
    private boolean isComplete;

    private ReplacedPuts() {}

    /** Finds up to {@code countMax} puts up to {@code compactRevision} that a change up to {@code revision} has replaced. */
    static ReplacedPuts find(Reads state, long compactRevision, long revision, int countMax) {
        ReplacedPuts puts = new ReplacedPuts();
        if (compactRevision <= 0) {
            return puts;
        }
        long from = Math.max(0, Math.min(revision, Compactor.finishedRevision(state)));
        try (Cursor rows = state.reader().cursor(Table.HISTORY, Rows.historyFrom(from),
                Rows.historyFrom(revision + 1))) {
            for (; rows.isValid() && puts.count < countMax; rows.next()) {
                ChangeId previous = Reads.link(rows).previous();
                if (previous.isPut() && previous.main() <= compactRevision && fits(previous)) {
                    puts.add(previous, countMax);
                }
            }
            puts.isComplete = !rows.isValid();
        }
        Arrays.sort(puts.positions, 0, puts.count);
        return puts;
    }

    private void add(ChangeId put, int countMax) {
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, Math.min(countMax, 2 * count));
        }
        positions[count++] = position(put);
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
