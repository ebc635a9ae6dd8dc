// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * The sizes of the changes that a compaction has read last. Most changes that it deletes are among
 * them, so it need not read them again to learn what it frees. A new change may displace an older
 * one. Belongs to the apply loop.
 */
final class ChangeSizes {
    static final int UNKNOWN = -1;
    /** This many slots take 2 MiB. */
    static final int SLOTS_MAX = 1 << 17;
    private static final int SLOTS_MIN = 1 << 10;
    /** Several slots for each revision leave room for the changes of transactions. */
    private static final int SLOTS_PER_REVISION = 8;
    /** An odd number that spreads the changes of one revision over the slots. */
    private static final int SUB_STRIDE = 0x9e3779b1;

    private final long[] mains;
    private final int[] subs;
    private final int[] sizes;

    /** Has room for a compaction of {@code revisions}, up to {@link #SLOTS_MAX}. */
    ChangeSizes(long revisions) {
        int slots = Math.max(SLOTS_MIN, SLOTS_PER_REVISION * Integer
                .highestOneBit(Math.clamp(revisions, 1, SLOTS_MAX / SLOTS_PER_REVISION)));
        mains = new long[slots];
        subs = new int[slots];
        sizes = new int[slots];
    }

    void put(ChangeId change, int bytes) {
        int slot = slot(change);
        mains[slot] = change.main();
        subs[slot] = (int) change.sub();
        sizes[slot] = bytes;
    }

    /** The size of {@code change}, or {@link #UNKNOWN}. */
    int get(ChangeId change) {
        int slot = slot(change);
        return mains[slot] == change.main() && subs[slot] == change.sub() ? sizes[slot] : UNKNOWN;
    }

    private int slot(ChangeId change) {
        return (int) (change.main() + change.sub() * SUB_STRIDE) & (mains.length - 1);
    }
}
