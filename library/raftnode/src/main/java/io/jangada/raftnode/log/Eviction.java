// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.log;

import io.jangada.raft.tracker.Progress;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.storage.GroupStorage;

/**
 * Evicts the applied entries that no follower waits for, and packs the others (ADR 7). The disk keeps them for their {@link Retention}.
 * Belongs to the node loop.
 */
final class Eviction {
    /** The newest one to two steps stay, so a new leader seldom reads the disk for a follower that was only a message behind. */
    private static final long STEP_BYTES = 128 << 10;

    private final Group group;
    private final GroupStorage storage;
    /** The applied index at the end of the last step. */
    private long stepIndex;
    private long bytesSinceStep;

    Eviction(Group group, GroupStorage storage, long appliedIndex) {
        this.group = group;
        this.storage = storage;
        stepIndex = appliedIndex;
    }

    /** Records that the state machine has applied another {@code bytes} of entries, up to {@code index}. */
    void applied(long index, long bytes) {
        bytesSinceStep += bytes;
        if (bytesSinceStep >= STEP_BYTES) {
            evict();
            storage.pack(stepIndex);
            stepIndex = index;
            bytesSinceStep = 0;
        }
    }

    /** Evicts the full steps. Call it from time to time: a follower may have caught up, and a trickle of writes fills no step. */
    void evict() {
        storage.unloadTo(Math.min(stepIndex, leastMatch()));
    }

    /* A follower whose next entry is compacted needs a snapshot, and may be away for good. */
    private long leastMatch() {
        long least = Long.MAX_VALUE;
        for (Progress member : group.core().status().progress().values()) {
            if (member.match() + 1 >= storage.firstIndex()) {
                least = Math.min(least, member.match());
            }
        }
        return least;
    }
}
