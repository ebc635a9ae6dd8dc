// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.AppliedState;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class StoreSnapshotTest {
    @Test
    void aFailureOfTheStoreAlsoFailsTheCloseWhichStopsTheGroup() {
        var failure = new BackendException("read", new IOException("as asked"));
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            var snapshot = new StoreSnapshot(store, store.view(), AppliedState.NONE);
            assertThatThrownBy(() -> snapshot.writeTo(new OutputStream() {
                @Override
                public void write(int value) {
                    throw failure;
                }
            })).isSameAs(failure);
            assertThatThrownBy(snapshot::close).hasCause(failure);
        }
    }
}
