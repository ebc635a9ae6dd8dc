// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/**
 * The leader's lease and the followers' promises behind it, both measured by each member's own
 * clock (Raft thesis 6.4.1). It is used in lease mode if the promise is above 0. Otherwise nobody
 * makes promises, and no lease ever holds. Belongs to the core's thread.
 *
 * <p>The core has no clock. The caller passes the time in nanoseconds from any origin, and reads it
 * <em>after</em> the arrival of everything that it steps next. There are two rules, one for each
 * side:
 * <ol>
 * <li>A member that hears the leader promises not to vote and not to campaign for
 * {@code promiseNanos}. The promise begins at the last passed time when the member steps the
 * leader's message. A member that has just started makes a promise too, because it may have
 * forgotten an earlier one.
 * <li>The leader's lease begins at the last passed time before it sent heartbeats that a quorum of
 * the current configuration has echoed. It lasts for {@code promiseNanos} less the drift.
 * </ol>
 *
 * <p>Why a lease read is linearizable: Let the leader send a heartbeat at s, a voter receive it at
 * h, and the read arrive at r, all in real time. The lease begins at a clock reading from before s,
 * and h is after s. By rule 1, the voter's promise begins at a reading from after the message's
 * arrival, so it ends after s + promise by the voter's clock. The leader checks the read against a
 * reading from after r. So if the lease holds, it held at some moment at or after r. While the
 * clocks' rates differ by less than the drift, no voter of the quorum is free at that moment. So no
 * other leader had committed anything by then, and this leader's commit index covers every
 * committed write.
 *
 * <p>Why a pause does not extend the lease: It does not count ticks. If a leader pauses at any
 * point, the caller passes the time after each read has arrived, and the leader sees that its lease
 * is over. A read that it accepted before the pause gets a late answer, but from a state that was
 * the latest when the read arrived. If a voter pauses, its promise lasts longer, not shorter.
 * Without the time, a member neither holds a lease nor votes.
 *
 * <p>Why a suspension of the machine does not extend the lease, although the clock may stand still:
 * After each reported suspension, a leader assumes that a whole lease has passed. A promise only
 * counts the clock, so it lasts longer on a suspended voter.
 *
 * <p>Why changes of membership do not break the lease: The leader gives up its lease when a change
 * comes into force, and the quorums of consecutive configurations overlap.
 */
final class Lease {
    private final boolean used;
    private final long promiseNanos;
    private final long leaseNanos;
    private boolean timeKnown;
    private long nowNanos;
    private long suspensions;
    /** The time to add to the clock for suspensions during which it may have stood still. */
    private long stoodStillNanos;
    private long promiseStartNanos;

    Lease(RaftConfig config) {
        used = config.usesLease();
        promiseNanos = config.leasePromiseNanos();
        leaseNanos = promiseNanos / 100 * (100 - config.leaseDriftPercent());
    }

    boolean isUsed() {
        return used;
    }

    /** Sets the time, by a clock that never stands still. A time before the last one is ignored. */
    void timeIs(long nanos) {
        timeIs(nanos, suspensions);
    }

    /**
     * Sets the time, by a clock that may have stood still during {@code total} suspensions. A time
     * before the last one is ignored.
     */
    void timeIs(long nanos, long total) {
        if (!timeKnown) {
            timeKnown = true;
            nowNanos = nanos;
            promiseStartNanos = nanos;
        } else if (nanos - nowNanos > 0) {
            nowNanos = nanos;
        }
        if (total != suspensions) {
            suspensions = total;
            stoodStillNanos += leaseNanos;
        }
    }

    /** The time that measures leases; never earlier than the last one passed. */
    long nowNanos() {
        return nowNanos + stoodStillNanos;
    }

    /** Restarts the promise, because this member has heard from the leader of this term. */
    void heardLeader() {
        promiseStartNanos = nowNanos;
    }

    /**
     * Whether this member's promise forbids it to vote and to campaign. Only the leader itself can
     * ask for an exception.
     */
    boolean isPromised() {
        return used && (!timeKnown || nowNanos - promiseStartNanos < promiseNanos);
    }

    /** Whether a lease that began at {@code startNanos} still holds. */
    boolean holds(long startNanos) {
        return used && timeKnown && nowNanos() - startNanos < leaseNanos;
    }
}
