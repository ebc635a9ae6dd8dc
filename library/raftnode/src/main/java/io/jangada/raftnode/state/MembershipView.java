// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raft.RoleName;
import io.jangada.raft.Status;
import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.TrackerConfig;
import io.jangada.raftnode.peers.PeerHealth;

/**
 * The state of a group's core at one moment. On a leader, it includes the progress of the other
 * members. For the node loop.
 *
 * @param member this member's ID
 * @param core the core's status
 * @param isRemoved whether this member has learned of its removal
 * @param nowTick the current tick
 */
public record MembershipView(long member, Status core, PeerHealth health, boolean isRemoved,
        long nowTick) {

    public boolean leads() {
        return core.basic().softState().role() == RoleName.LEADER;
    }

    public long leader() {
        return core.basic().softState().leader();
    }

    public TrackerConfig config() {
        return core.config();
    }

    public boolean isLearner(long id) {
        return config().learners().contains(id) || config().learnersNext().contains(id);
    }

    public boolean isMember(long id) {
        return config().isVoter(id) || isLearner(id);
    }

    /** See {@link PeerHealth#isActive}. */
    public boolean isActive(long id) {
        return health.isActive(id, core);
    }

    /** The last index that the member {@code id} has acknowledged; -1 if the member is unknown. */
    public long match(long id) {
        Progress progress = core.progress().get(id);
        return progress == null ? -1 : progress.match();
    }

    public long lastIndex() {
        return core.basic().last().index();
    }
}
