// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.state.Group;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Logs an error if no election is possible: members that lost data need a leader before they vote, and a leader needs a majority's votes.
 * A member that has lost data itself, or has just started, may know neither the leader nor the current voters. It stays silent, because a
 * false alarm could make an operator give up a cluster that would recover. Belongs to the node loop.
 */
final class StuckElection {
    private static final Logger LOGGER = System.getLogger(StuckElection.class.getName());
    private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();

    private final Group group;
    /** The members that have reported a loss while this member knew no leader. */
    private IdSet withLoss = IdSet.EMPTY;
    /** Since when too few voters seem intact for an election; empty if enough are. */
    private OptionalLong stuckSinceNanos = OptionalLong.empty();
    private boolean hasWarned;

    StuckElection(Group group) {
        this.group = group;
    }

    void leaderChanged() {
        withLoss = IdSet.EMPTY;
        stuckSinceNanos = OptionalLong.empty();
        group.unelectable(false);
    }

    /** Handles a loss that {@code peer} reports while this member knows no leader. */
    void receiveLoss(long peer, boolean isSelfIntact) {
        withLoss = withLoss.with(peer);
        ConfState conf = group.status().confState();
        long intactVoters = conf.voters().stream()
                .filter(id -> !withLoss.contains(id)).count();
        boolean canTell = conf.voters().contains(group.memberId()) && !conf.isJoint()
                && isSelfIntact;
        if (!canTell || intactVoters > conf.voters().size() / 2) {
            stuckSinceNanos = OptionalLong.empty();
            group.unelectable(false);
            return;
        }
        long nowNanos = group.nanos();
        if (stuckSinceNanos.isEmpty()) {
            stuckSinceNanos = OptionalLong.of(nowNanos);
        }
        boolean isStuck = nowNanos - stuckSinceNanos.getAsLong() >= STUCK_NANOS;
        group.unelectable(isStuck);
        if (!hasWarned && isStuck) {
            hasWarned = true;
            LOGGER.log(group.level(Level.ERROR, "nobody can be elected any more"),
                    "nobody can be elected any more: too many voters have lost data" + advice()
                            + " group={0,number,#} voters={1} in-order={2}"
                            + " hint=\"in-order is the number of voters that still have their data\"",
                    group.id(), conf.voters().size(), intactVoters);
        }
    }

    private String advice() {
        return Generations.isPastStart(group.core().basicStatus().last())
                ? ". This can happen when the disks of the voters are restored from copies made at different times. Keep all"
                        + " directories. (1) Check whether a member was started without its data volume. If so,"
                        + " restart that member on its volume, but only if no leader has since begun to repair it, and none"
                        + " of its groups was declared new (declare-new). (2) In all other cases, recover the group from"
                        + " the member with the latest log: compare the"
                        + " last term first, and then the last index. A log with a higher term but a lower index"
                        + " may have diverged, so check its data before you choose it"
                : group.advisesDeclareNew()
                        ? ". " + LossScope.ADVICE_IF_LATE + LossScope.adviceIfNew(group.id())
                        : "";
    }
}
