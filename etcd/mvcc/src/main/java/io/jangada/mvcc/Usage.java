// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * The space that a state would take in etcd's database, or a change of that space. It depends only
 * on the key-values and leases, not on the backend. Immutable.
 *
 * @param historyBytes the sum of {@link #changeBytes} over the rows of HISTORY
 * @param leases the number of leases
 */
record Usage(long historyBytes, long leases) {
    static final Usage NONE = new Usage(0, 0);
    /** The pages that even an empty database of etcd uses. */
    static final int EMPTY_BYTES = 16 << 10;
    /**
     * The overhead of a change in a bbolt leaf: a 16-byte header, and the 17-byte revision as the
     * key.
     */
    static final int CHANGE_OVERHEAD_BYTES = 33;
    /**
     * The size of a lease in a bbolt leaf: the header, the ID as the key, and the ID and time to
     * live as the value.
     */
    static final int LEASE_BYTES = 40;

    /** The space for the change {@code link}, whose row in HISTORY has {@code rowBytes}. */
    static int changeBytes(Link link, int rowBytes) {
        return CHANGE_OVERHEAD_BYTES + rowBytes - Version.linkBytes(link);
    }

    /** The space for {@code put}. */
    static int changeBytes(Present put) {
        return CHANGE_OVERHEAD_BYTES + put.wholeBytes();
    }

    /** The space for {@code version}, which may come from HISTORY or from CURRENT. */
    static int changeBytes(Version version) {
        return CHANGE_OVERHEAD_BYTES + version.keyValueBytes();
    }

    /** The space of the whole database. */
    long bytes() {
        return EMPTY_BYTES + Math.max(0, historyBytes + LEASE_BYTES * leases);
    }

    Usage plus(Usage more) {
        return new Usage(historyBytes + more.historyBytes, leases + more.leases);
    }

    Usage minus(Usage less) {
        return new Usage(historyBytes - less.historyBytes, leases - less.leases);
    }
}
