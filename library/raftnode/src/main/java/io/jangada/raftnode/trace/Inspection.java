// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raft.LogPositions;
import io.jangada.raft.RawNode;
import io.jangada.raft.Status;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.node.Channels;
import io.jangada.raftnode.trace.internal.Inside;
import io.jangada.raftnode.trace.internal.LogOutline;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a group's internal state on request. Belongs to the node loop.
 *
 * @param timeline has what the group has recorded
 * @param core of the group
 */
public record Inspection(Timeline timeline, RawNode core) {
    private static final int TERMS_MAX = 8;

    /**
     * The inside of the group now.
     *
     * @param channels as they were before the node loop took up this question, which it does when they are empty
     * @param first the first index of the log
     * @param snapshot the index up to which the state machine's state is durable
     */
    public Inside inside(Channels channels, long first, long snapshot, int openAppendCount) {
        Status status = core.status();
        LogPositions positions = core.logPositions();
        long last = status.basic().last().index();
        LogOutline log = new LogOutline(first, snapshot, positions.applied(),
                positions.committed(), positions.unstableOffset() - 1, last,
                terms(first - 1, last));
        Readys readys = timeline.readys();
        return new Inside(status, channels,
                new Channels.Channel(readys.count(), core.hasReady() ? 1 : 0), readys.last(),
                timeline.messages().all(), openAppendCount, log, timeline.elections().steps());
    }

    private List<EntryId> terms(long oldest, long last) {
        List<EntryId> starts = new ArrayList<>();
        long end = last;
        while (end >= oldest && core.termAt(end) > 0 && starts.size() < TERMS_MAX) {
            EntryId start = startOfTerm(oldest, end);
            starts.add(start);
            end = start.index() - 1;
        }
        return starts.reversed();
    }

    /* Terms never fall along a log, so a binary search finds where the term of an entry begins. */
    private EntryId startOfTerm(long oldest, long index) {
        long term = core.termAt(index);
        long low = oldest;
        long high = index;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (core.termAt(middle) == term) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return new EntryId(term, high);
    }
}
