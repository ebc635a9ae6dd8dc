// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raft.Ready;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.trace.internal.MessageType;
import io.jangada.raftnode.trace.internal.ReadySummary;
import java.util.ArrayDeque;
import java.util.List;

/** Counts a group's Readys, and keeps the contents of the last ones that had more than heartbeats. Belongs to the node loop. */
final class Readys {
    /** Enough for one write: its entry, its commit, and what came before. */
    private static final int KEPT_MAX = 3;

    private final Clock clock;
    private final ArrayDeque<ReadySummary> last = new ArrayDeque<>(0);
    private long count;

    Readys(Clock clock) {
        this.clock = clock;
    }

    void add(Ready ready) {
        count++;
        if (hasOnlyHeartbeats(ready)) {
            return;
        }
        MessageType[] types = new MessageType[ready.messages().size()];
        for (int i = 0; i < types.length; i++) {
            types[i] = MessageType.of(ready.messages().get(i));
        }
        if (last.size() == KEPT_MAX) {
            last.removeLast();
        }
        last.addFirst(new ReadySummary(count, clock.nanos(), ReadySummary.Span.of(ready.entries()),
                ReadySummary.Span.of(ready.committedEntries()), ready.hardState(),
                ready.snapshot().index(), List.of(types), ready.readStates().size()));
    }

    private static boolean hasOnlyHeartbeats(Ready ready) {
        boolean hasNoWork = ready.entries().isEmpty() && ready.committedEntries().isEmpty()
                && ready.hardState().isEmpty() && ready.snapshot().isEmpty()
                && ready.readStates().isEmpty();
        for (int i = 0; hasNoWork && i < ready.messages().size(); i++) {
            Message message = ready.messages().get(i);
            hasNoWork = message instanceof Message.Heartbeat
                    || message instanceof Message.HeartbeatResponse;
        }
        return hasNoWork;
    }

    long count() {
        return count;
    }

    /** Newest first. */
    List<ReadySummary> last() {
        return List.copyOf(last);
    }
}
