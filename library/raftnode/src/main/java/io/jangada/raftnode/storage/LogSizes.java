// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The sizes of a log's newest entries, in coarse steps. It does not matter whether memory still has them. Belongs to the node loop. */
final class LogSizes {
    private static final int STEPS = 256;

    /** Null until the first step is full, because a host may have thousands of small logs. */
    private @Nullable ArrayDeque<Step> steps;
    private final long stepBytes;
    /** The size of the entries after the last step. */
    private long openBytes;

    /** Consecutive entries of {@code bytes} in all, up to {@code lastIndex}. */
    private record Step(long lastIndex, long bytes) {}

    /** @param bytesMax the greatest argument of {@link #indexBefore} */
    LogSizes(long bytesMax) {
        stepBytes = bytesMax / STEPS + 1;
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
            if (steps.size() > STEPS + 1) {
                steps.remove();
            }
        }
    }

    /** Forgets the entries from {@code index} on, and the earlier ones of the same step. */
    void truncate(long index) {
        while (steps != null && !steps.isEmpty() && steps.getLast().lastIndex >= index) {
            steps.removeLast();
        }
        openBytes = 0;
    }

    /** An index after which the entries take at least {@code bytes}, and at most a step more; 0 if all of them take less. */
    long indexBefore(long bytes) {
        if (steps == null) {
            return 0;
        }
        long laterBytes = openBytes;
        for (Iterator<Step> older = steps.descendingIterator(); older.hasNext();) {
            Step step = older.next();
            if (laterBytes >= bytes) {
                return step.lastIndex;
            }
            laterBytes += step.bytes;
        }
        return 0;
    }
}
