// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The transfers of leadership that this member's application has requested and that have no result
 * yet, on whichever member leads (Raft thesis 3.10). Requests for the same target are combined.
 * Their number is limited. Belongs to the core's thread.
 */
final class TransferRequests {
    static final int COUNT_MAX = 16;

    private record Open(long target, long leader, long term, long deadlineTick) {}

    private final Raft raft;
    private final List<Open> open = new ArrayList<>();
    private List<TransferEnd> ended = new ArrayList<>();
    private long tick;

    TransferRequests(Raft raft) {
        this.raft = raft;
    }

    /** Sends the request to the leader, which may be this member. */
    TransferOutcome begin(long target) {
        if (open.size() >= COUNT_MAX) {
            return new TransferOutcome.Dropped(DropReason.OVERLOADED, raft.leader());
        }
        // This may first end an earlier transfer as replaced.
        TransferOutcome outcome = raft.role().transferTo(target);
        if (outcome instanceof TransferOutcome.Accepted && !isOpen(target)) {
            // The leader gives up after one timeout. If there is a new leader, this member hears
            // from it within a second timeout.
            long deadline = tick + 2L * raft.config().electionTimeoutTicks();
            open.add(new Open(target, raft.leader(), raft.term(), deadline));
        }
        return outcome;
    }

    private boolean isOpen(long target) {
        return open.stream().anyMatch(one -> one.target == target);
    }

    /** Ends the transfers that have timed out. Called at each tick. */
    void tick() {
        tick++;
        if (!open.isEmpty()) {
            open.removeIf(one -> one.deadlineTick <= tick
                    && end(one, TransferEnd.Result.TIMED_OUT));
        }
    }

    /** Ends transfers, because this member has learned the leader of the term. */
    void leaderKnown(long leader) {
        if (!open.isEmpty()) {
            open.removeIf(one -> one.target == leader
                    ? end(one, TransferEnd.Result.TRANSFERRED)
                    : (one.leader != leader || one.term != raft.term())
                            && end(one, TransferEnd.Result.OTHER_LEADER));
        }
    }

    /** Notes that this leader has given up the transfer to {@code target}. */
    void abandoned(long target, TransferEnd.Result why) {
        open.removeIf(one -> one.target == target && end(one, why));
    }

    private boolean end(Open one, TransferEnd.Result result) {
        return ended.add(new TransferEnd(one.target, result, raft.leader()));
    }

    /** The results since the last call of this method. */
    List<TransferEnd> takeEnded() {
        if (ended.isEmpty()) {
            return List.of();
        }
        List<TransferEnd> taken = ended;
        ended = new ArrayList<>();
        return taken;
    }
}
