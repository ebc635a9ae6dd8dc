// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.Cursor;
import io.jangada.mvcc.backend.Table;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Counts the {@link Usage} of one state row by row, while the apply loop continues. The store
 * tracks later changes exactly, so a correction for that state also holds for all later states.
 *
 * <p>The apply loop creates it, another thread {@linkplain #run runs} it, and any thread may
 * {@linkplain #cancel cancel} it.
 */
final class Census {
    private final ReadView base;
    private final Usage assumed;
    private final boolean countsHistory;
    /** Written by the apply loop, read by the counting thread. */
    private volatile boolean isCancelled;

    /**
     * Prepares to check {@code live}, which must currently describe {@code base}. The census closes
     * {@code base}.
     */
    Census(ReadView base, LiveBytes live) {
        this.base = base;
        this.assumed = live.usage();
        this.countsHistory = !live.isCounted();
    }

    /** Returns the counted usage minus the assumed one; empty if cancelled, or if rows are unreadable. */
    Optional<Usage> run() {
        try (base) {
            Usage counted = new Usage(
                    countsHistory
                            ? sum(Table.HISTORY, Census::changeBytes)
                            : assumed.historyBytes(),
                    sum(Table.LEASE, _ -> 1));
            return isCancelled ? Optional.empty() : Optional.of(counted.minus(assumed));
        } catch (BackendException | CorruptStoreException _) {
            // No need to report this: the backend's owner learns of it anyway, as does any reader
            // of the row.
            return Optional.empty();
        }
    }

    private long sum(Table table, ToIntFunction<Cursor> figure) {
        long sum = 0;
        try (Cursor rows = base.rows(table, ByteString.EMPTY, ByteString.EMPTY)) {
            for (; rows.isValid() && !isCancelled; rows.next()) {
                sum += figure.applyAsInt(rows);
            }
        }
        return sum;
    }

    private static int changeBytes(Cursor history) {
        return Usage.changeBytes(Version.link(history.valueHead(Version.HEAD_BYTES_MAX)),
                history.valueBytes());
    }

    /** Makes {@link #run} return soon, so that it does not keep the backend open. */
    void cancel() {
        isCancelled = true;
    }
}
