// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Spares transactions the look-up of keys that have no row in CURRENT. Such a look-up searches every file that could have the key.
 *
 * <p>A {@link KeyFilter} answers instead. One rule decides when a new filter is built: the look-ups in vain have cost about as much as a
 * scan of all keys. So a store that gets no new keys builds none, and a filter that new or deleted keys have filled is replaced.
 * The scan runs in the background, so it never delays a start.
 *
 * <p>Invariant: a complete filter has the key of each row, tombstones included. The scan adds the rows of one state, and {@link #written}
 * adds all later ones. After any other write to CURRENT, the caller must call {@link #clear}. Belongs to the apply loop.
 */
final class AbsentKeys {
    /** A scan reads about this many rows in the time of one look-up. */
    private static final int ROWS_PER_LOOK_UP = 16;
    static final int VAIN_LOOK_UPS_MIN = 256;
    /** The size of a new filter. It serves until there are several times as many rows. */
    private static final int BYTES_PER_ROW = 4;
    /** With fewer bits for a row, a filter would err so often that its scans cost more than it saves. */
    private static final int BITS_PER_ROW_MIN = 6;
    /** A filter begins with this part of its largest size, so that a growing store needs few scans. */
    private static final int FIRST_PART = 8;

    private final long bytesMax;
    /** The look-ups that found no row, since the latest filter is complete. */
    private long vainLookUps;
    /** The latest scan, or null. Written by the apply loop and by the thread that closes the store; the scan reads it, too. */
    private volatile @Nullable Scan latest;

    /** Uses a filter of at most {@code bytesMax}. */
    AbsentKeys(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** A reader of {@code state}, which must be the backend after the last {@link #written} batch. */
    BackendReader over(BackendReader state) {
        return new BackendReader() {
            @Override
            public Optional<ByteString> get(Table table, ByteString key) {
                return table == Table.CURRENT ? current(key, state) : state.get(table, key);
            }

            @Override
            public Cursor cursor(Table table, ByteString from, ByteString to) {
                return state.cursor(table, from, to);
            }
        };
    }

    private Optional<ByteString> current(ByteString key, BackendReader state) {
        Scan scan = latest;
        if (scan != null && !scan.isComplete) {
            return state.get(Table.CURRENT, key);
        }
        if (scan != null && !scan.filter.mayHave(key)) {
            return Optional.empty();
        }
        Optional<ByteString> row = state.get(Table.CURRENT, key);
        vainLookUps += row.isEmpty() ? 1 : 0;
        return row;
    }

    /** Notes the keys of {@code batch}, which was written to the backend. */
    void written(Batch batch) {
        Scan scan = latest;
        if (scan != null) {
            for (Batch.Row row : batch.log(Table.CURRENT)) {
                scan.filter.add(row.key());
            }
        }
    }

    /**
     * Begins to build a new filter on {@code background}, if that is due.
     *
     * @param counts of the state after the last {@link #written} batch
     * @param state opens that state
     */
    void maybeScan(KeyCounts counts, Supplier<ReadView> state, Executor background) {
        if (vainLookUps < VAIN_LOOK_UPS_MIN) {
            return;
        }
        long rows = counts.rows();
        if (vainLookUps < rows / ROWS_PER_LOOK_UP || rows * BITS_PER_ROW_MIN >= bytesMax * Byte.SIZE
                || counts.total().isEmpty()) {
            return;
        }
        vainLookUps = 0;
        clear(); // The heap need not hold both filters.
        long wantedBytes = Math.max(rows * BYTES_PER_ROW, bytesMax / FIRST_PART);
        Scan scan = new Scan(new KeyFilter(Math.min(wantedBytes, bytesMax)));
        ReadView base = state.get();
        latest = scan;
        try {
            background.execute(() -> scan.run(base));
        } catch (RejectedExecutionException _) {
            base.close();
        }
    }

    /** Drops the filter, and makes its scan return soon. Any thread. */
    void clear() {
        latest = null;
    }

    /** Fills one filter, while the apply loop continues. */
    private final class Scan {
        private final KeyFilter filter;
        /** Written by the scanning thread; read by the apply loop. */
        private volatile boolean isComplete;

        Scan(KeyFilter filter) {
            this.filter = filter;
        }

        void run(ReadView base) {
            try (base; Cursor rows = base.rows(Table.CURRENT, ByteString.EMPTY, ByteString.EMPTY)) {
                for (; rows.isValid() && latest == this; rows.next()) {
                    filter.add(rows.key());
                }
                isComplete = !rows.isValid();
            } catch (BackendException _) {
                // The filter stays incomplete, so the store looks each key up. The backend reports the damage to its owner.
            }
        }
    }
}
