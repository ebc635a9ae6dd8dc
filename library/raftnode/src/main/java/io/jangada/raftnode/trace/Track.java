// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.TraceStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The latest marks of one loop. They are kept in ring buffers, which grow to their limit; from then on a mark allocates nothing.
 * Thread-safe: one lock, which is contended only while another thread reads.
 */
final class Track {
    private static final TraceStep.Kind[] NO_KINDS = {};
    private static final long[] NO_NUMBERS = {};
    private static final String[] NO_THREADS = {};

    private final Clock clock;
    private final int placesMax;
    private TraceStep.Kind[] kinds = NO_KINDS;
    private long[] members = NO_NUMBERS;
    private long[] ats = NO_NUMBERS;
    private long[] numbers = NO_NUMBERS;
    private long[] nanos = NO_NUMBERS;
    private String[] threads = NO_THREADS;
    private long count;

    /** Without marks; {@code placesMax} is a power of two. */
    Track(Clock clock, int placesMax) {
        this.clock = clock;
        this.placesMax = placesMax;
    }

    void mark(TraceStep.Kind kind, long member, long at) {
        mark(kind, member, at, 0);
    }

    synchronized void mark(TraceStep.Kind kind, long member, long at, long number) {
        if (count == kinds.length && count < placesMax) {
            grow(Math.max(1, 2 * kinds.length));
        }
        int place = place(count);
        kinds[place] = kind;
        members[place] = member;
        ats[place] = at;
        numbers[place] = number;
        nanos[place] = clock.nanos();
        threads[place] = Thread.currentThread().getName();
        count++;
    }

    private void grow(int places) {
        kinds = Arrays.copyOf(kinds, places);
        members = Arrays.copyOf(members, places);
        ats = Arrays.copyOf(ats, places);
        numbers = Arrays.copyOf(numbers, places);
        nanos = Arrays.copyOf(nanos, places);
        threads = Arrays.copyOf(threads, places);
    }

    /** The marks from {@code sinceNanos} on that are still here, oldest first. */
    synchronized List<Mark> since(long sinceNanos) {
        long oldest = Math.max(0, count - kinds.length);
        long first = count;
        while (first > oldest && nanos[place(first - 1)] - sinceNanos >= 0) {
            first--;
        }
        List<Mark> marks = new ArrayList<>((int) (count - first));
        for (long one = first; one < count; one++) {
            int place = place(one);
            marks.add(new Mark(kinds[place], members[place], ats[place], numbers[place],
                    threads[place], nanos[place]));
        }
        return marks;
    }

    private int place(long number) {
        return (int) number & (kinds.length - 1);
    }
}
