// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/**
 * The way in which a leader makes sure that it still leads before it answers a read (etcd raft:
 * ReadOnlyOption).
 */
public enum ReadOnlyMode {
    /** The leader asks a quorum for each round of reads (Raft thesis 6.4). */
    SAFE,
    /**
     * The leader trusts a lease, and asks no quorum while it holds. The lease begins when the
     * leader sends heartbeats that a quorum echoes. Without a lease, the leader confirms reads as
     * in safe mode. This mode is as safe as {@link #SAFE} while the rates of the members' clocks
     * differ by less than the configured drift (Raft thesis 6.4.1). All members need the same mode,
     * check-quorum and the same promise, and their callers must pass the time.
     */
    LEASE
}
