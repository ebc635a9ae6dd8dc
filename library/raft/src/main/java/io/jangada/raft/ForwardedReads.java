// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;
import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * This member's own reads that it has sent to the leader. The network may lose the request or its
 * answer, and the leader may lose leadership without notice. So this class gives up a read when it
 * knows another leader or another term, and after an election timeout at the latest. Every accepted
 * read ends exactly once: it is answered or dropped. (etcd raft forgets such reads.) The
 * configuration limits their number. Belongs to the core's thread.
 */
final class ForwardedReads {
    /**
     * {@code committed} is this member's commit index when it forwarded the read. No leader of the
     * same log has a lower one.
     */
    private record Asked(Bytes context, long tick, long committed) {}

    private final Raft raft;
    private final ArrayDeque<Asked> asked = new ArrayDeque<>(0);
    private long tick;

    ForwardedReads(Raft raft) {
        this.raft = raft;
    }

    /** Adds a read. Returns false if there is no room. */
    boolean add(Bytes context) {
        if (asked.size() >= raft.config().pendingReadsMax()) {
            return false;
        }
        asked.add(new Asked(context, tick, raft.log().committed()));
        return true;
    }

    /** Takes an answer, and ends the read if it is still open. */
    void answered(Bytes context, long index) {
        Iterator<Asked> each = asked.iterator();
        while (each.hasNext()) { // Answers arrive in order, so this usually finds the first read.
            Asked read = each.next();
            if (read.context.equals(context)) {
                each.remove();
                if (index < read.committed) {
                    raft.addDroppedRead(new DroppedRead(context, DropReason.ANOTHER_LOG));
                } else {
                    raft.addReadState(new ReadState(index, context));
                }
                return;
            }
        }
    }

    /** Gives up the reads that have timed out. Called at each tick. */
    void tick() {
        tick++;
        int timeoutTicks = raft.config().electionTimeoutTicks();
        while (!asked.isEmpty() && asked.element().tick + timeoutTicks <= tick) {
            raft.addDroppedRead(new DroppedRead(asked.remove().context, DropReason.NO_ANSWER));
        }
    }

    /** Gives up all reads, because the leader or its term has changed. */
    void leaderChanged() {
        while (!asked.isEmpty()) {
            raft.addDroppedRead(
                    new DroppedRead(asked.remove().context, DropReason.LEADER_CHANGED));
        }
    }
}
