// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.state.MembershipView;
import java.util.function.Predicate;

/**
 * Decides which member runs the following steps of a call. That is the leader: any other member may have outdated members, so it forwards the
 * call. Belongs to the node loop.
 */
final class Routing implements MembershipStep {
    private final Peers peers;
    private final Predicate<MembershipView> waitsForLeader;
    private final MembershipStep currentView;
    private final MembershipStep forwarding;
    private final long patienceTicks;
    private long lastTick = Long.MAX_VALUE;
    private boolean isForwarded;

    /** @param patienceTicks how long a call that {@code waitsForLeader} waits for an election; any other is refused at once */
    Routing(Peers peers, Predicate<MembershipView> waitsForLeader, MembershipStep currentView,
            MembershipStep forwarding, long patienceTicks) {
        this.peers = peers;
        this.waitsForLeader = waitsForLeader;
        this.currentView = currentView;
        this.forwarding = forwarding;
        this.patienceTicks = patienceTicks;
    }

    @Override
    public Verdict advance(MembershipView view) {
        if (isForwarded) {
            return forwarding.advance(view);
        }
        if (view.isRemoved()) {
            return MembershipSteps.notLeader(view);
        }
        if (view.leads()) {
            return currentView.advance(view);
        }
        if (peers.isAccepted(view.leader()) && peers.isConnected(view.leader())) {
            isForwarded = true;
            return forwarding.advance(view);
        }
        lastTick = Math.min(lastTick, view.nowTick() + patienceTicks);
        return waitsForLeader.test(view) && view.nowTick() < lastTick
                ? MembershipSteps.WAIT
                : MembershipSteps.notLeader(view);
    }
}
