// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import java.time.Duration;

/** A pause that doubles with each failure, from 1 s to 64 s. Belongs to the node loop. */
final class TransferBackoff {
    private static final long FIRST_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int DOUBLINGS_MAX = 6;

    private int doublings;
    private long endNanos;

    /** Begins with the shortest pause. */
    TransferBackoff(long nowNanos) {
        endNanos = nowNanos + FIRST_NANOS;
    }

    long endNanos() {
        return endNanos;
    }

    boolean isOver(long nowNanos) {
        return nowNanos - endNanos >= 0;
    }

    boolean hasFailed() {
        return doublings > 0;
    }

    /** Begins the shortest pause, without counting a failure. */
    void pause(long nowNanos) {
        endNanos = nowNanos + FIRST_NANOS;
    }

    void failed(long nowNanos) {
        endNanos = nowNanos + (FIRST_NANOS << doublings);
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
    }

    void succeeded() {
        doublings = 0;
    }
}
