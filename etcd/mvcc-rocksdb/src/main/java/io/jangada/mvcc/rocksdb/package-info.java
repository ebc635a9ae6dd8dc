/**
 * The MVCC store's backend on disk: RocksDB without its own log, because the member's log has the same data.
 */
@NullMarked
package io.jangada.mvcc.rocksdb;

import org.jspecify.annotations.NullMarked;
