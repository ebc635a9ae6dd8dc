// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.state.MembershipStep;
import io.jangada.raftnode.state.MembershipView;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import java.util.function.Predicate;

/**
 * Decides which member runs the following steps of a call. That is the leader: any other member may have outdated members, so it forwards the
 * call.
 *
 * <p>A leader before version 6 takes only changes of the voters, and none while it runs another call. Under such a leader, this member
 * <em>stands in</em> for the steps that need no knowledge of the followers' progress. Belongs to the node loop.
 */
final class Routing implements MembershipStep {
    private final Peers peers;
    private final Predicate<MembershipView> mayStandIn;
    private final MembershipStep currentView;
    private final MembershipStep forwarding;
    private final long patienceTicks;
    private long lastTick = Long.MAX_VALUE;
    private boolean isForwarded;

    /** @param patienceTicks how long a call waits for an election, if this member may stand in */
    Routing(Peers peers, Predicate<MembershipView> mayStandIn, MembershipStep currentView,
            MembershipStep forwarding, long patienceTicks) {
        this.peers = peers;
        this.mayStandIn = mayStandIn;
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
        if (view.leads() || (hasOlderLeader(peers, view) && mayStandIn.test(view))) {
            return currentView.advance(view);
        }
        Introduction leader = peers.introduction(view.leader());
        if (leader != null && leader.takesChanges() && peers.isConnected(view.leader())) {
            isForwarded = true;
            return forwarding.advance(view);
        }
        lastTick = Math.min(lastTick, view.nowTick() + patienceTicks);
        return mayStandIn.test(view) && view.nowTick() < lastTick
                ? MembershipSteps.WAIT
                : MembershipSteps.notLeader(view);
    }

    static boolean hasOlderLeader(Peers peers, MembershipView view) {
        Introduction leader = peers.introduction(view.leader());
        return leader != null && !leader.knows(ProtocolVersion.V6);
    }
}
