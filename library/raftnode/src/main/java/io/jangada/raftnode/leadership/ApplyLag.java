// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.BasicStatus;
import io.jangada.raftnode.loops.Ticker;
import io.jangada.raftnode.membership.Standing;
import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Notices that this member's state machine lags: it has not applied what was committed a tick ago. A leader refuses proposals when too
 * many wait for its own state machine. If it does that after it has lagged for {@link #PATIENCE}, it hands over (ADR 15). Belongs to the
 * node loop.
 */
public final class ApplyLag {
    /** A shorter lag is a burst. This is also the pause after a transfer that fails. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /**
     * How long a leader that was too slow keeps reporting a lag. Otherwise, if leading makes any
     * member slow, the members would pass the leadership around.
     */
    private static final Duration REST = Duration.ofMinutes(5);

    private final Standing standing;
    private final HandOver handOver;
    private final LongPredicate keepsUp;
    private final long patienceTicks;
    private final long restTicks;
    /** The commit index at the last tick. Before the first tick, nothing shows that the state machine keeps up. */
    private long committed = Long.MAX_VALUE;
    private long patienceEndTick;
    private long restEndTick;
    private boolean hasRefused;
    private boolean lags;

    /** @param keepsUp whether a peer has reported that its state machines do not lag */
    public ApplyLag(Standing standing, Ticker ticker, HandOver handOver, LongPredicate keepsUp) {
        this.standing = standing;
        this.handOver = handOver;
        this.keepsUp = keepsUp;
        patienceTicks = ticker.in(PATIENCE.toNanos());
        restTicks = ticker.in(REST.toNanos());
        patienceEndTick = patienceTicks;
    }

    /** Records that this leader has refused a proposal at {@code RaftConfig.maxUncommittedBytes}. */
    public void refused() {
        hasRefused = true;
    }

    /** Whether the state machine lagged at the last tick. */
    public boolean lags() {
        return lags;
    }

    /** Called at each tick. */
    public void look(long nowTick, BasicStatus core) {
        lags = core.applied() < committed;
        committed = core.hardState().commit();
        if (!lags) {
            patienceEndTick = nowTick + patienceTicks;
        } else if (hasRefused && nowTick >= patienceEndTick) {
            restEndTick = nowTick + restTicks;
            handOver.toOneThatKeepsUp(keepsUp, () -> patienceEndTick = nowTick + patienceTicks);
        }
        hasRefused = false;
        standing.lags(lags || nowTick < restEndTick);
    }
}
