// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.TraceStep;
import java.util.ArrayList;
import java.util.List;

/**
 * The latest marks of one loop. They are kept in ring buffers, so that a mark allocates nothing.
 * Thread-safe: one lock, which is contended only while another thread reads.
 */
final class Track {
    private final Clock clock;
    private final TraceStep.Kind[] kinds;
    private final long[] members;
    private final long[] ats;
    private final long[] numbers;
    private final long[] nanos;
    private final String[] threads;
    private long count;

    /** Without marks; {@code places} is a power of two. */
    Track(Clock clock, int places) {
        this.clock = clock;
        kinds = new TraceStep.Kind[places];
        members = new long[places];
        ats = new long[places];
        numbers = new long[places];
        nanos = new long[places];
        threads = new String[places];
    }

    void mark(TraceStep.Kind kind, long member, long at) {
        mark(kind, member, at, 0);
    }

    synchronized void mark(TraceStep.Kind kind, long member, long at, long number) {
        int place = place(count);
        kinds[place] = kind;
        members[place] = member;
        ats[place] = at;
        numbers[place] = number;
        nanos[place] = clock.nanos();
        threads[place] = Thread.currentThread().getName();
        count++;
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
