// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.SkippedEntries;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Removes the entries whose replay would depend on an option of this member (ADR 28). A snapshot then has their effect, so neither a restart
 * with other options nor an empty member applies them again. Belongs to the node loop.
 */
final class ReplayGuard {
    /** A member that has skipped the wrong entry hears of that within this time, and stops while its log can still correct it. */
    private static final long DISPUTE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
    /** A state never covers a skipped entry at the end of the log. So the group may sleep after a few attempts. */
    private static final int WAKING_ATTEMPTS = 3;

    private final Group group;
    private final LongConsumer force;
    private final SkippedEntries skipped;
    private final LongSupplier limitedToIndex;
    private long undisputedTicks;
    private long attemptTick;
    private int attemptCount;

    /**
     * @param force see {@link Compaction#force}
     * @param limitedToIndex the index up to which the configured limits of sessions have decided; 0 for none
     */
    ReplayGuard(Group group, LongConsumer force, LongSupplier limitedToIndex) {
        this.group = group;
        this.force = force;
        skipped = group.skipped();
        this.limitedToIndex = limitedToIndex;
    }

    void tick(long nowTick) {
        undisputedTicks = hasSkipped() ? undisputedTicks + 1 : 0;
        long index = Math.max(limitedToIndex.getAsLong(),
                undisputedTicks >= group.ticksIn(DISPUTE_NANOS) ? skipped.lastIndex() : 0);
        if (index < group.status().firstIndex()) {
            attemptCount = 0;
        } else if (nowTick >= attemptTick && group.core().basicStatus().applied() >= index) {
            force.accept(index);
            attemptTick = nowTick + group.ticksIn(RETRY_NANOS);
            attemptCount++;
        }
    }

    private boolean hasSkipped() {
        return skipped.lastIndex() >= group.status().firstIndex() && group.status().leader() != 0;
    }

    boolean isIdle() {
        return attemptCount >= WAKING_ATTEMPTS
                || (limitedToIndex.getAsLong() < group.status().firstIndex() && !hasSkipped());
    }
}
