// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.group;

import io.jangada.raft.BasicStatus;
import java.time.Duration;

/**
 * Notices that this member's state machine lags: it has not applied what was committed a tick ago. A leader refuses proposals when too
 * many wait for its own state machine. If it does that after it has lagged for {@link #PATIENCE}, it hands over (ADR 15). Belongs to the
 * node loop.
 */
final class ApplyLag {
    /** A shorter lag is a burst. This is also the pause after a transfer that fails. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /**
     * How long a leader that was too slow keeps reporting a lag. Otherwise, if leading makes any
     * member slow, the members would pass the leadership around.
     */
    private static final Duration REST = Duration.ofMinutes(5);

    private final long patienceTicks;
    private final long restTicks;
    /** The commit index at the last tick. Before the first tick, nothing shows that the state machine keeps up. */
    private long committed = Long.MAX_VALUE;
    private long patienceEndTick;
    private long restEndTick;
    private boolean hasRefused;
    private boolean lags;
    private boolean isReported = true;

    /** @param tick the length of a tick */
    ApplyLag(Duration tick) {
        patienceTicks = Math.ceilDiv(PATIENCE.toNanos(), tick.toNanos());
        restTicks = Math.ceilDiv(REST.toNanos(), tick.toNanos());
        patienceEndTick = patienceTicks;
    }

    /** Records that this leader has refused a proposal at {@code RaftConfig.maxUncommittedBytes}. */
    void refused() {
        hasRefused = true;
    }

    /** Whether the state machine lagged at the last tick. */
    boolean lags() {
        return lags;
    }

    /** Whether this member tells its peers that it lags. */
    boolean isReported() {
        return isReported;
    }

    /** Returns whether this leader should hand over. */
    boolean tick(long nowTick, BasicStatus core) {
        lags = core.applied() < committed;
        committed = core.hardState().commit();
        if (!lags || core.transferTarget() != 0) {
            patienceEndTick = nowTick + patienceTicks;
        }
        boolean isTooSlow = hasRefused && nowTick >= patienceEndTick;
        if (isTooSlow) {
            restEndTick = nowTick + restTicks;
        }
        hasRefused = false;
        isReported = lags || nowTick < restEndTick;
        return isTooSlow;
    }
}
