// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/**
 * The state of a leader's transfer to another member (Raft thesis 3.10). It counts its own ticks,
 * so repeated transfers do not postpone check-quorum (in etcd raft they do). Belongs to the core's
 * thread.
 */
final class LeaderTransfer {
    private long target;
    private int elapsedTicks;
    private boolean timeoutNowSent;

    /** The member that should become the leader; 0 if no transfer is in progress. */
    long target() {
        return target;
    }

    boolean isPending() {
        return target != 0;
    }

    /**
     * Whether this leader has ever told a member to campaign. That member ignores this leader's
     * lease.
     */
    boolean hasGivenLeaseAway() {
        return timeoutNowSent;
    }

    void start(long to) {
        target = to;
        elapsedTicks = 0;
    }

    void timeoutNowIsSent() {
        timeoutNowSent = true;
    }

    void abort() {
        target = 0;
    }

    /**
     * Counts a tick. Returns whether the transfer has taken {@code timeoutTicks}, so that the
     * leader must give it up.
     */
    boolean isOverAtTick(int timeoutTicks) {
        elapsedTicks++;
        return isPending() && elapsedTicks >= timeoutTicks;
    }
}
