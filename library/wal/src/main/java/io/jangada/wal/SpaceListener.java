// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

/**
 * Learns what the groups must do to keep a log within its {@linkplain Wal#limit limit}. {@link Wal#purge} calls it, and repeats open
 * requests.
 */
public interface SpaceListener {
    /** The group should move its mark to {@code index}, for which it may need a snapshot. */
    void release(long group, long index);

    /**
     * The log cannot read an entry of the group, and so cannot copy it. The group should move its mark as far as it can, and
     * {@linkplain StoredGroup#supply supply} the later entries.
     *
     * @param isOverdue whether the read has failed again and again, and the group keeps the log above its limit
     */
    void unreadable(long group, boolean isOverdue);
}
