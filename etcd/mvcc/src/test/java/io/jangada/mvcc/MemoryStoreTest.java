// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.MemoryBackend;

/** Runs {@link StoreContract} on the backend in memory. */
final class MemoryStoreTest extends StoreContract {
    @Override
    protected Backend newBackend() {
        return new MemoryBackend();
    }

    @Override
    protected Backend restarted(Backend backend) {
        return ((MemoryBackend) backend).afterCrash();
    }
}
