// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.BasicStatus;
import java.time.Duration;

/**
 * Judges whether this member applies the entries of one group. Hand-overs, reports to peers, problems and log messages all follow from
 * its {@link ApplyState}.
 *
 * <p>It has two inputs. The group's ticks show whether the state machine is behind the log. The host's checks show whether it makes
 * progress, also while the group sleeps. Each command, answer and query is progress, so the length of a batch does not matter.
 *
 * <p>Belongs to the node loop.
 */
public final class ApplyHealth {
    /** The time between two checks. */
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    /** After this many checks without progress, the peers learn of a stall. */
    public static final int STALL_CHECKS = 2;
    /** After this many checks, a leader that is blocked or too slow hands over. This is also the pause after a transfer that fails. */
    public static final int PATIENCE_CHECKS = 10;
    private static final int HANG_CHECKS = 20;
    /**
     * How long a leader that was too slow keeps reporting a lag. Otherwise, if leading makes any member slow, the members would pass the
     * leadership around.
     */
    private static final Duration REST = Duration.ofMinutes(5);

    private final long patienceTicks;
    private final long restTicks;
    /** The commit index at the last tick. Before the first tick, nothing shows that the state machine keeps up. */
    private long committed = Long.MAX_VALUE;
    private long patienceEndTick;
    private long restEndTick;
    private boolean hasRefused;
    private boolean isBehind;
    private ApplyState byTicks = ApplyState.LAGS;
    private ApplyState byChecks = ApplyState.KEEPS_UP;

    /** @param tick the length of a tick */
    ApplyHealth(Duration tick) {
        patienceTicks = Math.ceilDiv(PATIENCE_CHECKS * CHECK_INTERVAL.toNanos(), tick.toNanos());
        restTicks = Math.ceilDiv(REST.toNanos(), tick.toNanos());
        patienceEndTick = patienceTicks;
    }

    ApplyState state() {
        return byChecks.works() ? byTicks : byChecks;
    }

    /** Whether, at the last tick, the state machine had not applied what was committed a tick before. */
    boolean isBehind() {
        return isBehind;
    }

    /** Records that this leader has refused a proposal at {@code RaftConfig.maxUncommittedBytes}. */
    void refused() {
        hasRefused = true;
    }

    /** Returns whether this leader is too slow: it refuses proposals, and has been behind for longer than a burst (ADR 15). */
    boolean tick(long nowTick, BasicStatus core) {
        isBehind = core.applied() < committed;
        committed = core.hardState().commit();
        if (!isBehind || core.transferTarget() != 0) {
            patienceEndTick = nowTick + patienceTicks;
        }
        boolean isTooSlow = hasRefused && nowTick >= patienceEndTick;
        if (isTooSlow) {
            restEndTick = nowTick + restTicks;
        }
        hasRefused = false;
        byTicks = isBehind || nowTick < restEndTick ? ApplyState.LAGS : ApplyState.KEEPS_UP;
        return isTooSlow;
    }

    /**
     * Takes the result of a check. A save, a restore and a wait for free space may take any time, so none counts as a hang.
     *
     * @param owesSnapshot whether a follower needs this leader's snapshot. The next leader would have to begin that again
     */
    void checked(GroupEvent.ApplyChecked check, boolean isRestoring, boolean lacksRoom,
            boolean owesSnapshot) {
        int callChecks = check.waited().callChecks();
        int threadChecks = check.waited().threadChecks();
        int saveChecks = check.waited().saveChecks();
        // A hang begins only at a multiple of the limit, so that a call has time to return after such a wait.
        boolean mayBeginHang = callChecks % HANG_CHECKS == 0 && !isRestoring && !lacksRoom;
        if (callChecks >= HANG_CHECKS && (mayBeginHang || byChecks == ApplyState.HANGS)) {
            byChecks = ApplyState.HANGS;
        } else if (threadChecks >= PATIENCE_CHECKS && check.sharesThreads()) {
            byChecks = ApplyState.STARVED;
        } else if (threadChecks >= STALL_CHECKS) {
            byChecks = ApplyState.BLOCKED;
        } else if (saveChecks >= PATIENCE_CHECKS && !owesSnapshot) {
            byChecks = ApplyState.IN_LONG_SAVE;
        } else {
            byChecks = Math.max(callChecks, saveChecks) >= STALL_CHECKS
                    ? ApplyState.IN_LONG_CALL
                    : ApplyState.KEEPS_UP;
        }
    }
}
