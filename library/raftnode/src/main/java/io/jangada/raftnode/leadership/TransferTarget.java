// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import java.time.Duration;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A peer to which this host could give leaders. Belongs to the node loop. */
final class TransferTarget {
    /** A peer whose last answer is older gets no leaders. */
    private static final long ANSWER_AGE_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    private final long id;
    private final NavigableSet<PlannedTransfer> byPriority = new TreeSet<>(
            PlannedTransfer.EARLIEST_FIRST);
    private final NavigableSet<PlannedTransfer> forBalance = new TreeSet<>(
            PlannedTransfer.EARLIEST_FIRST);
    private final TransferBackoff backoff;
    private int leaderCount;
    private long staleNanos;

    TransferTarget(long id, long nowNanos) {
        this.id = id;
        backoff = new TransferBackoff(nowNanos);
        staleNanos = nowNanos;
    }

    long id() {
        return id;
    }

    /** Pauses all transfers to this peer. */
    TransferBackoff backoff() {
        return backoff;
    }

    NavigableSet<PlannedTransfer> queue(PlannedTransfer.Reason reason) {
        return switch (reason) {
            case PRIORITY -> byPriority;
            case BALANCE -> forBalance;
        };
    }

    boolean hasNoTransfers() {
        return byPriority.isEmpty() && forBalance.isEmpty();
    }

    /** The groups that the peer led or expected at its last answer. */
    int leaderCount() {
        return leaderCount;
    }

    void answered(int count, long nowNanos) {
        leaderCount = count;
        staleNanos = nowNanos + ANSWER_AGE_NANOS_MAX;
    }

    boolean answers(long nowNanos) {
        return nowNanos - staleNanos < 0;
    }

    /** Whether this host may offer the peer a group for {@code reason} now. */
    boolean isDue(PlannedTransfer.Reason reason, long nowNanos) {
        NavigableSet<PlannedTransfer> queue = queue(reason);
        return answers(nowNanos) && backoff.isOver(nowNanos) && !queue.isEmpty()
                && queue.first().isDue(nowNanos);
    }
}
