// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.placement;

import java.util.Comparator;
import java.util.NavigableSet;

/** A transfer that this leader could make. It waits in a queue of its target. Belongs to the node loop. */
final class Move {
    /** The order of a queue. */
    static final Comparator<Move> EARLIEST_FIRST = (one, other) -> {
        int byTime = Long.signum(one.backoff.endNanos() - other.backoff.endNanos());
        return byTime != 0 ? byTime : Long.compare(one.seat.group(), other.seat.group());
    };

    /** Why a leader moves. */
    enum Reason {
        PRIORITY, BALANCE
    }

    private final Seat seat;
    private final Target target;
    private final NavigableSet<Move> queue;
    private final Backoff backoff;
    private boolean isCancelled;

    private Move(Seat seat, Target target, Reason reason, long nowNanos) {
        this.seat = seat;
        this.target = target;
        queue = target.queue(reason);
        backoff = new Backoff(nowNanos);
    }

    static Move enqueue(Seat seat, Target target, Reason reason, long nowNanos) {
        Move move = new Move(seat, target, reason, nowNanos);
        move.queue.add(move);
        return move;
    }

    Seat seat() {
        return seat;
    }

    boolean isDue(long nowNanos) {
        return backoff.isOver(nowNanos);
    }

    /** Whether this move leads to a higher priority than {@code other}, and is likely to succeed. */
    boolean precedes(Move other, long nowNanos) {
        return seat.priority(target.id()) > seat.priority(other.target.id())
                && !backoff.hasFailed() && target.answers(nowNanos)
                && !target.backoff().hasFailed();
    }

    void postpone(long nowNanos) {
        requeue(() -> backoff.pause(nowNanos));
    }

    void failed(long nowNanos) {
        requeue(() -> backoff.failed(nowNanos));
    }

    void cancel() {
        isCancelled = true;
        queue.remove(this);
    }

    boolean isCancelled() {
        return isCancelled;
    }

    private void requeue(Runnable changeTime) {
        if (!isCancelled) {
            queue.remove(this);
            changeTime.run();
            queue.add(this);
        }
    }
}
