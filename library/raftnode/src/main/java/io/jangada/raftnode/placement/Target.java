// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.placement;

import java.time.Duration;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A peer to which this host could give leaders. Belongs to the node loop. */
final class Target {
    /** A peer whose last answer is older gets no leaders. */
    private static final long ANSWER_AGE_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    private final long id;
    private final NavigableSet<Move> byPriority = new TreeSet<>(Move.EARLIEST_FIRST);
    private final NavigableSet<Move> forBalance = new TreeSet<>(Move.EARLIEST_FIRST);
    private final Backoff backoff;
    private int leaderCount;
    private long staleNanos;

    Target(long id, long nowNanos) {
        this.id = id;
        backoff = new Backoff(nowNanos);
        staleNanos = nowNanos;
    }

    long id() {
        return id;
    }

    /** Pauses all moves to this peer. */
    Backoff backoff() {
        return backoff;
    }

    NavigableSet<Move> queue(Move.Reason reason) {
        return switch (reason) {
            case PRIORITY -> byPriority;
            case BALANCE -> forBalance;
        };
    }

    boolean hasNoMoves() {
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
    boolean isDue(Move.Reason reason, long nowNanos) {
        NavigableSet<Move> queue = queue(reason);
        return answers(nowNanos) && backoff.isOver(nowNanos) && !queue.isEmpty()
                && queue.first().isDue(nowNanos);
    }
}
