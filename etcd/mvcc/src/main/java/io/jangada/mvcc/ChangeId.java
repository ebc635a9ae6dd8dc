// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;

/**
 * The position of one change in history; it is the key of a row in HISTORY. Immutable.
 *
 * @param main the revision of the transaction, above 0; only {@link #NONE} has 0
 * @param sub the number of the change within its transaction, from 0
 * @param type the type of the change; the row of a deletion is a tombstone
 */
record ChangeId(long main, long sub, EventType type) {

    /**
     * The position before the first change of a key. It is older than all others. Like a tombstone,
     * it means that the key does not exist.
     */
    static final ChangeId NONE = new ChangeId(0, 0, EventType.DELETE);

    ChangeId {
        if (main < 0 || sub < 0 || sub > Integer.MAX_VALUE
                || (main == 0 && (sub != 0 || type == EventType.PUT))) {
            throw new IllegalArgumentException(
                    "revision " + main + " with sub-revision " + sub
                            + " is outside the valid range");
        }
    }

    boolean isNone() {
        return main == 0;
    }

    boolean isPut() {
        return type == EventType.PUT;
    }

    boolean isBefore(ChangeId that) {
        return main != that.main ? main < that.main : sub < that.sub;
    }

    /** The key of the change's row in HISTORY. */
    ByteString row() {
        return Rows.history(main, sub, type);
    }

    @Override
    public String toString() {
        return isNone() ? "none" : type + " at revision " + main + " (sub-revision " + sub + ")";
    }
}
