// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;

/**
 * Tells a state where and when it applies a log entry, and lets it set timers and wake waiting callers. All values are the same on every
 * member and in each replay. To get one, implement {@link MemoryState.WithContext}, {@link DirectoryState.WithContext} or
 * {@link StagedStateMachine.WithContext}.
 *
 * <p>Use the context only during the call that has received it, and on that thread. Otherwise its methods throw an
 * {@link IllegalStateException}.
 */
public interface ApplyContext {

    /** The index of the log entry. Each command and each timer has a higher one than all before, so it can serve as a fencing token in this group. */
    long index();

    /** The term of the log entry. */
    long term();

    /**
     * The time that the group has run since its first call of this method or of {@link #schedule}, in whole milliseconds. It never goes back,
     * and depends on no wall clock. It stands still while the group has no leader with a quorum, so it falls behind real time.
     */
    Duration groupTime();

    /**
     * Sets the timer {@code key}, and replaces an earlier one of that key. Once {@code delay} of {@linkplain #groupTime group time} has passed,
     * the state's {@code onTimer} gets the key, once. Timers fire in the order of their deadlines.
     *
     * @param key any string
     * @param delay counts as zero if it is negative, and as 1,000 years if it is longer
     */
    void schedule(String key, Duration delay);

    /** Removes the timer {@code key}, if it is set. */
    void cancel(String key);

    /** Wakes the callers that {@linkplain TypedGroup#await wait} for {@code key}, once this entry is applied. It does not concern timers. */
    void signal(String key);
}
