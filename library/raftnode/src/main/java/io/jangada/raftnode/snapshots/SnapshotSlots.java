// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Lets only a few groups of a host make snapshots at once. When a new member joins, all groups want one. Each would take a copy of its
 * state and a thread, and together they would keep the node loop from sending heartbeats. Belongs to the node loop.
 */
public final class SnapshotSlots {
    static final int COUNT = 4;
    /** After this time a snapshot goes on without its slot. So state machines that hang do not stop the snapshots of others. */
    static final Duration HELD_MAX = Duration.ofSeconds(10);

    private final EventLoop nodeLoop;
    private final Clock clock;
    /** When each group got its slot. */
    private final Map<Long, Long> takenNanos = new HashMap<>();
    private final SequencedMap<Long, Runnable> waiting = new LinkedHashMap<>();
    private boolean isScheduled;

    public SnapshotSlots(EventLoop nodeLoop, Clock clock) {
        this.nodeLoop = nodeLoop;
        this.clock = clock;
    }

    /** Runs {@code begin} once {@code group} has a slot. A group waits for at most one. */
    public void take(long group, Runnable begin) {
        waiting.put(group, begin);
        serve();
    }

    /** Records that the snapshot of {@code group} has ended. */
    public void release(long group) {
        takenNanos.remove(group);
        serve();
    }

    /** Records that {@code group} has stopped. */
    public void leave(long group) {
        waiting.remove(group);
        release(group);
    }

    private void serve() {
        long nowNanos = clock.nanos();
        takenNanos.values().removeIf(taken -> nowNanos - taken >= HELD_MAX.toNanos());
        while (takenNanos.size() < COUNT && !waiting.isEmpty()) {
            Map.Entry<Long, Runnable> next = waiting.pollFirstEntry();
            takenNanos.put(next.getKey(), nowNanos);
            next.getValue().run();
        }
        if (!waiting.isEmpty() && !isScheduled) {
            isScheduled = true;
            nodeLoop.schedule(() -> {
                isScheduled = false;
                serve();
            }, HELD_MAX.toNanos());
        }
    }
}
