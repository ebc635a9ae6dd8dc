// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raft.RoleName;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.RaftObserver;
import io.jangada.simulation.internal.kit.RarePoints;
import java.time.Duration;
import java.util.Optional;

/** Writes the events of a server's group to the trace, and tells them to the faults that wait for them. */
record ProcessObserver(World world, ServerProcess process) implements RaftObserver {
    @Override
    public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
        tell("has members " + confState);
        if (confState.isJoint()) {
            world.marks().see(RarePoints.Point.JOINT);
            world.joint(process);
        }
    }

    @Override
    public void removedBy(long peer) {
        world.marks().see(RarePoints.Point.REMOVED_BY_A_PEER);
    }

    @Override
    public void restored(AppliedState at) {
        world.marks().see(RarePoints.Point.SNAPSHOT_INSTALLED);
    }

    @Override
    public void snapshotTaken(AppliedState at) {
        world.marks().see(RarePoints.Point.SNAPSHOT_TAKEN);
    }

    @Override
    public void diskFull(boolean full) {
        world.marks().see(
                full ? RarePoints.Point.DISK_FULL : RarePoints.Point.DISK_WITH_ROOM_AGAIN);
    }

    @Override
    public void diskSlow(Duration took) {
        world.marks().see(RarePoints.Point.DISK_SLOW);
    }

    @Override
    public void leaderChanged(long leader, long term) {
        if (!process.node().status().votes()) {
            world.marks().see(RarePoints.Point.STARTS_WITHOUT_ITS_VOTE);
        }
        tell("follows " + leader + " in term " + term);
    }

    @Override
    public void roleChanged(RoleName role, long term) {
        tell("is " + role + " in term " + term);
        if (role == RoleName.LEADER) {
            world.invariants().elected(process.id(), term);
            world.leads(process);
        }
    }

    @Override
    public void stopped(Optional<Throwable> failure) {
        tell("stopped" + failure.map(why -> ": " + why).orElse(""));
        failure.ifPresent(process::report);
    }
    private void tell(String what) {
        world.trace().tell("member " + process.id() + " " + what);
    }
}
