// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

/** An immutable state of a backend. Thread-safe. Close it once, after its last use. */
public interface BackendSnapshot extends BackendReader, AutoCloseable {
    /**
     * The same state for a thread that must not wait for the disk: if a row is not in memory, it
     * throws a {@link NotInMemoryException}. It only reads single rows. It is closed with this
     * snapshot.
     */
    default BackendReader inMemory() {
        return this;
    }

    @Override
    void close();
}
