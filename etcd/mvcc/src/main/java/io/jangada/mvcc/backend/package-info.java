/**
 * Ordered key-value storage under the MVCC store: a few tables, atomic batches, consistent snapshots.
 *
 * <p>This package knows nothing of revisions. {@link io.jangada.mvcc.backend.MemoryBackend} is for tests and the
 * simulator; the RocksDB backend has its own module.
 */
@NullMarked
package io.jangada.mvcc.backend;

import org.jspecify.annotations.NullMarked;
