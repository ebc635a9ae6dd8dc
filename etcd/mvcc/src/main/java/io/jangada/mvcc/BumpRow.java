// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.BackendReader;
import io.jangada.mvcc.backend.Batch;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Table;
import java.util.Optional;

/**
 * The row that a restore with {@code --bump-revision} leaves in etcd's history: a put without a key-value (etcd:
 * unsafeBumpBucketsRevision). etcd takes it for a put of the empty key. So no request sees it, but each hash covers it, and only a later
 * such row replaces it.
 *
 * <p>The store keeps its position in META, where no read, count or compaction meets it. An object serves one pass through the history.
 */
final class BumpRow {
    private static final ByteString NAME = ByteString.copyFromUtf8("sbumpRow");

    private Optional<ByteString> position;

    /** The row of {@code state}, if it has one up to {@code revision}. */
    BumpRow(BackendReader state, long revision) {
        position = state.get(Table.META, NAME).filter(row -> Rows.historyMain(row) <= revision);
    }

    private BumpRow(Optional<ByteString> position) {
        this.position = position;
    }

    /** Imports the change {@code id}, which has no key-value. A deletion leaves nothing. */
    static void add(ChangeId id, Batch into) {
        if (id.isPut()) {
            into.put(Table.META, NAME, id.row());
        }
    }

    /** The position, if it comes before the row {@code next} of HISTORY and no call has taken it. */
    Optional<ByteString> takeBefore(ByteString next) {
        Optional<ByteString> taken = position.filter(row -> ByteOrder.compare(row, next) < 0);
        if (taken.isPresent()) {
            position = Optional.empty();
        }
        return taken;
    }

    /** Takes the position if it is up to {@code revision}, for a separate pass through that part of the history. */
    BumpRow takeUpTo(long revision) {
        return new BumpRow(takeBefore(Rows.historyFrom(revision + 1)));
    }

    /** The position, if no call has taken it. */
    Optional<ByteString> rest() {
        return position;
    }
}
