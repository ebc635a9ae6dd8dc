// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.RaftObserver;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.metrics.ServerMetrics;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reacts to events of the member's group. Runs on the group's loops.
 *
 * @param self the ID of this member
 * @param leases measures the time of leases
 * @param metrics counts changes of the leader
 * @param membersChanged runs when the state may have another member list
 * @param removed runs when this member was removed
 * @param failed runs when the group has stopped because of a failure
 */
record MemberObserver(long self, LeaseKeeper leases, ServerMetrics metrics, Runnable membersChanged,
        Runnable removed,
        Consumer<Throwable> failed) implements RaftObserver {

    private static final Logger LOGGER = LoggerFactory.getLogger(MemberObserver.class);

    @Override
    public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
        LOGGER.info("membership changed conf-state=\"{}\"", confState);
        membersChanged.run();
        if (change.stream().flatMap(one -> one.changes().stream()).anyMatch(
                one -> one.type() == ConfChangeType.REMOVE_NODE && one.nodeId() == self)) {
            removed.run();
        }
    }

    @Override
    public void removedBy(long peer) {
        removed.run();
    }

    @Override
    public void leaderChanged(long leader, long term) {
        if (leader != 0) {
            metrics.leaderChanged();
        }
        LOGGER.info("leader changed leader={} term={}", Long.toHexString(leader), term);
    }

    @Override
    public void roleChanged(RoleName role, long term) {
        LOGGER.info("role changed role={} term={}", role, term);
        leases.leadershipChanged();
    }

    @Override
    public void stopped(Optional<Throwable> failure) {
        failure.ifPresent(failed);
    }
}
