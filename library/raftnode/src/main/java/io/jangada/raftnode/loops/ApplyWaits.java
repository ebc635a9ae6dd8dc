// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link ApplyPool#check}: what has made no progress, and for how many checks. Immutable.
 *
 * @param poolChecks for how long all threads have had work, and none has made progress
 * @param byLoop the loops that have work, and have made no progress since the last check
 */
public record ApplyWaits(int poolChecks, Map<ApplyLoop, Wait> byLoop) {
    /**
     * The wait of one loop.
     *
     * @param callChecks for how long its current call has made no progress
     * @param threadChecks for how long no thread has been free for it
     * @param saveChecks for how long it has waited for a save in the background
     * @param caller the thread of that call; null without a call
     */
    public record Wait(int callChecks, int threadChecks, int saveChecks, @Nullable Thread caller) {

        private static final Wait NONE = new Wait(0, 0, 0, null);

        /** The longest of these waits. */
        public int checks() {
            return Math.max(Math.max(callChecks, threadChecks), saveChecks);
        }
    }

    public ApplyWaits {
        byLoop = Map.copyOf(byLoop);
    }

    public boolean isEmpty() {
        return poolChecks == 0 && byLoop.isEmpty();
    }

    /** The wait of {@code loop}. A blocked pool also counts for a loop without work, whose next task would wait. */
    public Wait of(ApplyLoop loop) {
        Wait own = byLoop.getOrDefault(loop, Wait.NONE);
        return own.threadChecks() >= poolChecks
                ? own
                : new Wait(own.callChecks(), poolChecks, own.saveChecks(), own.caller());
    }
}
