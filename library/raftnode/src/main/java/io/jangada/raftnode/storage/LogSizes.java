// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The sizes of a log's newest entries, in coarse steps. It does not matter whether memory still has them. Belongs to the node loop. */
final class LogSizes {
    private static final int STEPS_PER_LIMIT = 256;
    /** The log also has the entries that came during a snapshot, and those that are not applied yet. */
    static final int STEPS_MAX = 4 * STEPS_PER_LIMIT;

    /** Null until the first step is full, because a host may have thousands of small logs. */
    private @Nullable ArrayDeque<Step> steps;
    private final long stepBytes;
    /** The size of the entries after the last step. */
    private long openBytes;
    /** The sizes up to this index are unknown. */
    private long forgottenIndex;

    /** Consecutive entries of {@code bytes} in all, up to {@code lastIndex}. */
    private record Step(long lastIndex, long bytes) {}

    /** @param bytesMax the greatest argument of {@link #indexBefore} */
    LogSizes(long bytesMax) {
        stepBytes = bytesMax / STEPS_PER_LIMIT + 1;
    }

    /** Adds the entry after the last one. */
    void add(long index, long bytes) {
        openBytes += bytes;
        if (openBytes >= stepBytes) {
            if (steps == null) {
                steps = new ArrayDeque<>(1);
            }
            steps.add(new Step(index, openBytes));
            openBytes = 0;
            if (steps.size() > STEPS_MAX) {
                compact(steps.getFirst().lastIndex);
            }
        }
    }

    /** Forgets the entries from {@code index} on, and the earlier ones of the same step. */
    void truncate(long index) {
        while (steps != null && !steps.isEmpty() && steps.getLast().lastIndex >= index) {
            steps.removeLast();
        }
        openBytes = 0;
        forgottenIndex = Math.min(forgottenIndex, Math.max(0, index - 1));
    }

    /** Forgets the steps that end at {@code index} or earlier. */
    void compact(long index) {
        while (steps != null && !steps.isEmpty() && steps.getFirst().lastIndex <= index) {
            forgottenIndex = steps.remove().lastIndex;
        }
    }

    /** An index after which the entries up to {@code lastIndex} take at least {@code bytes}, and at most two steps more, if it is known. */
    long indexBefore(long bytes, long lastIndex) {
        if (steps == null) {
            return 0;
        }
        long laterBytes = 0;
        for (Iterator<Step> older = steps.descendingIterator(); older.hasNext();) {
            Step step = older.next();
            if (laterBytes >= bytes) {
                return step.lastIndex;
            }
            laterBytes += step.lastIndex <= lastIndex ? step.bytes : 0;
        }
        return forgottenIndex;
    }
}
