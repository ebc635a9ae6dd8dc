// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.jangada.mvcc.backend.ByteOrder;
import io.jangada.mvcc.backend.Cursor;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A cursor over a column family. Belongs to one thread. */
final class RocksCursor implements Cursor {
    private static final byte[] NOTHING = {};
    static final int LENT_BYTES = 8 << 10;

    private final RocksBackend backend;
    private final ByteString from;
    private final @Nullable Slice upperBound;
    private final ReadOptions readOptions;
    private final RocksIterator iterator;
    /** The current key; null until it is requested. */
    private @Nullable ByteString key;
    /** The buffer for the first bytes of values. */
    private byte[] head = NOTHING;
    /** The buffer for borrowed values. A longer value gets its own array. */
    private byte[] lent = NOTHING;
    /** The length of the current value; -1 until its head is requested. */
    private int valueBytes = -1;
    private boolean valid;

    /** The cursor closes {@code readOptions}. */
    RocksCursor(RocksBackend backend, RocksDB database, ColumnFamilyHandle family,
            ReadOptions readOptions, ByteString from, ByteString to) {
        this.backend = backend;
        this.from = from;
        this.readOptions = readOptions;
        if (to.isEmpty()) {
            this.upperBound = null;
        } else {
            Slice bound = new Slice(to.toByteArray());
            readOptions.setIterateUpperBound(bound);
            this.upperBound = bound;
        }
        this.iterator = database.newIterator(family, readOptions);
        boolean found = false;
        try {
            iterator.seek(from.toByteArray());
            checkStatus();
            found = true;
        } finally {
            if (!found) {
                close();
            }
        }
    }

    @Override
    public boolean isValid() {
        return valid;
    }

    @Override
    public void next() {
        key = null;
        valueBytes = -1;
        iterator.next();
        checkStatus();
    }

    @Override
    public void seek(ByteString to) {
        key = null;
        valueBytes = -1;
        ByteString target = ByteOrder.compare(to, from) < 0 ? from : to;
        iterator.seek(target.toByteArray());
        checkStatus();
    }

    @Override
    public ByteString key() {
        ByteString known = key;
        if (known == null) {
            known = UnsafeByteOperations.unsafeWrap(iterator.key());
            key = known;
        }
        return known;
    }

    @Override
    public ByteString value() {
        return UnsafeByteOperations.unsafeWrap(iterator.value());
    }

    @Override
    public ByteString borrowedValue() {
        if (lent.length == 0) {
            lent = new byte[LENT_BYTES];
        }
        int bytes = iterator.value(lent);
        return bytes > lent.length ? value() : UnsafeByteOperations.unsafeWrap(lent, 0, bytes);
    }

    @Override
    public ByteString valueHead(int bytesMax) {
        if (head.length != bytesMax) {
            head = new byte[bytesMax];
        }
        valueBytes = iterator.value(head);
        return ByteString.copyFrom(head, 0, Math.min(bytesMax, valueBytes));
    }

    @Override
    public int valueBytes() {
        return valueBytes >= 0 ? valueBytes : iterator.value(NOTHING);
    }

    @Override
    public void close() {
        iterator.close();
        readOptions.close();
        if (upperBound != null) {
            upperBound.close();
        }
    }

    /** Throws if the iterator has failed. After an error, it looks as if it were at its end. */
    private void checkStatus() {
        valid = iterator.isValid();
        if (valid) {
            return;
        }
        try {
            iterator.status();
        } catch (RocksDBException failed) {
            throw backend.failure("cannot scan the database", failed);
        }
    }
}
