// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.RawNode;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.group.GroupPart;
import io.jangada.raftnode.group.Sleep;
import io.jangada.raftnode.peers.PeerHealth;
import java.util.stream.Stream;

/** All that one group does about its leader beside Raft's own elections. Belongs to the node loop, except the accessors. */
public final class Leadership implements GroupPart {
    private final Group group;
    private final Sleep sleep;
    private final FirstElection firstElection;
    private final Transfers transfers;
    private final NextLeader next;
    private final HandOver handOver;

    public Leadership(Group group, GroupLoop loop, Node node, RawNode core, PeerHealth health,
            Sleep sleep) {
        this.group = group;
        this.sleep = sleep;
        firstElection = new FirstElection(group.config(), group.memberId(), health::counts,
                NextLeader.electionOrder(group.id(), health), FirstElection.Core.of(node));
        transfers = new Transfers(group, loop, node);
        next = new NextLeader(group, loop, core, health, transfers);
        handOver = new HandOver(group, loop, node, next);
    }

    public Transfers transfers() {
        return transfers;
    }

    public NextLeader next() {
        return next;
    }

    public HandOver handOver() {
        return handOver;
    }

    /** This part and those that it has made. */
    public Stream<GroupPart> parts() {
        return Stream.of(this, next, transfers, handOver);
    }

    @Override
    public void start() {
        tick(0);
    }

    @Override
    public void tick(long nowTick) {
        if (group.status().votes()) {
            if (sleep.isPossible()) {
                firstElection.skipNoTicks();
            }
            firstElection.tick(nowTick, sleep.likelyLeader(), group.status().confState());
        }
    }
}
