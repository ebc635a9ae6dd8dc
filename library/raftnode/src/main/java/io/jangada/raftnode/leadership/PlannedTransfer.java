// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import java.util.Comparator;
import java.util.NavigableSet;

/** A transfer that this leader could make. It waits in a queue of its target. Belongs to the node loop. */
final class PlannedTransfer {
    /** The order of a queue. */
    static final Comparator<PlannedTransfer> EARLIEST_FIRST = (one, other) -> {
        int byTime = Long.signum(one.backoff.endNanos() - other.backoff.endNanos());
        return byTime != 0
                ? byTime
                : Long.compare(one.nextLeader.group().id(), other.nextLeader.group().id());
    };

    /** Why a leader moves. */
    enum Reason {
        PRIORITY, BALANCE
    }

    private final NextLeader nextLeader;
    private final TransferTarget target;
    private final NavigableSet<PlannedTransfer> queue;
    private final TransferBackoff backoff;
    private boolean isCancelled;

    private PlannedTransfer(NextLeader nextLeader, TransferTarget target, Reason reason,
            long nowNanos) {
        this.nextLeader = nextLeader;
        this.target = target;
        queue = target.queue(reason);
        backoff = new TransferBackoff(nowNanos);
    }

    static PlannedTransfer enqueue(NextLeader nextLeader, TransferTarget target, Reason reason,
            long nowNanos) {
        PlannedTransfer transfer = new PlannedTransfer(nextLeader, target, reason, nowNanos);
        transfer.queue.add(transfer);
        return transfer;
    }

    NextLeader nextLeader() {
        return nextLeader;
    }

    boolean isDue(long nowNanos) {
        return backoff.isOver(nowNanos);
    }

    /** Whether this transfer leads to a higher priority than {@code other}, and is likely to succeed. */
    boolean precedes(PlannedTransfer other, long nowNanos) {
        return nextLeader.priority(target.id()) > nextLeader.priority(other.target.id())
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
