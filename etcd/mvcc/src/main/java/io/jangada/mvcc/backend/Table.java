// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

import java.util.List;

/** A table of a backend. */
public enum Table {
    /**
     * Maps a key to its latest version: a key-value, or a tombstone until compaction deletes it.
     */
    CURRENT(0),
    /** Maps a revision to the version of a put, or to a tombstone. */
    HISTORY(1),
    /** Maps a key and a revision to a milestone among the key's changes, the oldest first. */
    INDEX(2),
    /** Maps a lease ID to the lease. */
    LEASE(3),
    /** Lease IDs with the keys that are attached to the lease. */
    LEASE_KEYS(4),
    /**
     * The metadata of the store and of its owner, such as revisions, the applied index and members.
     */
    META(5);

    /** All tables, each at the position of its {@link #number}. */
    public static final List<Table> ALL = List.of(values());

    private final int number;

    Table(int number) {
        this.number = number;
    }

    /** The table's number in stored data, counted from 0. It never changes. */
    public int number() {
        return number;
    }
}
