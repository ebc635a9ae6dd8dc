// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

/**
 * One key or an interval of keys, encoded as in etcd. Immutable.
 *
 * @param key the single key, or the first key of the interval
 * @param end empty for a single key; a zero byte for all keys from {@code key} on; else the
 *     first key after the interval
 */
public record KeyRange(Bytes key, Bytes end) {
    private static final Bytes ZERO = Bytes.of(new byte[1]);

    /** Returns the range of the single key {@code key}. */
    public static KeyRange of(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return new KeyRange(ZERO, ZERO);
    }

    /** Whether the range is a single key. */
    public boolean isSingle() {
        return end.isEmpty();
    }

    /** Whether the range has no upper end. */
    public boolean isOpen() {
        return end.equals(ZERO);
    }

    /** Whether the range contains {@code other}. */
    public boolean contains(Bytes other) {
        if (end.isEmpty()) {
            return key.equals(other);
        }
        return key.compareTo(other) <= 0 && (isOpen() || other.compareTo(end) < 0);
    }

    @Override
    public String toString() {
        if (isSingle()) {
            return key.toString();
        }
        return isOpen() ? "[" + key + ", ...)" : "[" + key + ", " + end + ")";
    }
}
