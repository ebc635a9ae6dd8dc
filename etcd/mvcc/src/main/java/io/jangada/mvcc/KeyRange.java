// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.backend.ByteOrder;

/**
 * The range of keys in a request, in etcd's form. Immutable.
 *
 * <p>An empty {@code rangeEnd} means the single key {@code key}. A {@code rangeEnd} of one zero
 * byte means all keys from {@code key} on. Any other {@code rangeEnd} means [key, rangeEnd), which
 * may be empty.
 */
public record KeyRange(ByteString key, ByteString rangeEnd) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[]{0});

    /** All keys. */
    public static final KeyRange ALL = new KeyRange(ZERO, ZERO);

    /** Only {@code key}. */
    public static KeyRange single(ByteString key) {
        return new KeyRange(key, ByteString.EMPTY);
    }

    /** All keys that start with {@code prefix}. */
    public static KeyRange prefix(ByteString prefix) {
        if (prefix.isEmpty()) {
            return ALL;
        }
        ByteString end = ByteOrder.prefixEnd(prefix);
        return new KeyRange(prefix, end.isEmpty() ? ZERO : end);
    }

    /** Whether this is a single key. */
    public boolean isSingle() {
        return rangeEnd.isEmpty();
    }

    /** Whether the range cannot have any key. */
    public boolean isEmpty() {
        return !rangeEnd.isEmpty() && !isUnbounded() && ByteOrder.compare(key, rangeEnd) >= 0;
    }

    /** Whether {@code candidate} is in the range. */
    public boolean contains(ByteString candidate) {
        return isSingle() ? key.equals(candidate) : ByteOrder.isWithin(candidate, key, end());
    }

    /** The exclusive upper bound; empty if there is none. */
    ByteString end() {
        if (isSingle()) {
            return key.concat(ZERO);
        }
        return isUnbounded() ? ByteString.EMPTY : rangeEnd;
    }

    private boolean isUnbounded() {
        return rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
    }
}
