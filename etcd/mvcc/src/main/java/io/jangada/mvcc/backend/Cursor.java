// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

import com.google.protobuf.ByteString;

/**
 * A position in the rows of a table, in ascending unsigned order of keys. Belongs to one thread.
 */
public interface Cursor extends AutoCloseable {
    /** Whether there is a row at this position. If not, the other accessors must not be called. */
    boolean isValid();

    /** Moves to the next row. Only if valid. */
    void next();

    /** Moves to the first row within the cursor's bounds whose key is at least {@code key}. */
    void seek(ByteString key);

    /** The key of this row. Only if valid. */
    ByteString key();

    /** The value of this row. Only if valid. */
    ByteString value();

    /** Like {@link #value}, but cheaper: the next call of this cursor may overwrite the result's bytes. Only if valid. */
    default ByteString borrowedValue() {
        return value();
    }

    /**
     * The first bytes of this row's value, at most {@code bytesMax}. This is cheaper for long
     * values. Only if valid.
     */
    default ByteString valueHead(int bytesMax) {
        ByteString value = value();
        return value.substring(0, Math.min(bytesMax, value.size()));
    }

    /** The length of this row's value. Only if valid. */
    default int valueBytes() {
        return value().size();
    }

    @Override
    void close();
}
