// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** A view of the store, as a snapshot of the group. One thread at a time uses it. */
final class StoreSnapshot implements StateSnapshot {
    private final MvccStore store;
    private final ReadView view;
    private final AppliedState at;
    private @Nullable RuntimeException unreadable;

    StoreSnapshot(MvccStore store, ReadView view, AppliedState at) {
        this.store = store;
        this.view = view;
        this.at = at;
    }

    @Override
    public AppliedState at() {
        return at;
    }

    @Override
    public void persist() {
        store.persist();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        try {
            view.writeTo(out);
        } catch (BackendException | CorruptStoreException failed) {
            unreadable = failed;
            throw failed;
        }
    }

    /* The host only retries a failed write. But a leader that cannot read its store must stop, so that another one sends the snapshot. */
    @Override
    public void close() {
        view.close();
        if (unreadable != null) {
            throw new IllegalStateException(
                    "cannot read the database to create a snapshot, so the member stops: check its disk",
                    unreadable);
        }
    }
}
