// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.proposals;

import io.jangada.raft.DropReason;
import io.jangada.raftnode.state.Group;
import java.util.List;

/**
 * Ends this member's proposals that were lost with their leader. Belongs to the node loop.
 *
 * <p>The terms of a log never fall. So once this member has applied an entry of a later term, it
 * has seen all entries of earlier terms that will ever be committed.
 * <ul>
 * <li>A proposal that this member appended as the leader is then certainly lost, and ends as
 * refused. If a snapshot has taken the place of its index, it ends as unknown.
 * <li>A forwarded proposal has no term, so the old leader can still pass it on to the new one. It
 * gets an election timeout for that, or no time if the leader's process ended while it led. Then it
 * ends as unknown.
 * </ul>
 */
public final class LostProposals {
    private final Group group;
    private final List<PendingProposals<?>> all;
    private long appliedTerm;
    /** The state machine may not have seen all entries up to this index. */
    private long unseenIndex;
    /** The last term whose leader's process ended while it led. */
    private long goneTerm;

    LostProposals(Group group, List<PendingProposals<?>> all) {
        this.group = group;
        this.all = all;
    }

    /** Records that the process of {@code peer} has ended. Called before the core hears of it. */
    public void gone(long peer) {
        if (peer == group.core().leader()) {
            goneTerm = group.core().term();
        }
    }

    /** Records that the state machine passes {@code index} without seeing each entry up to it. */
    public void unseenTo(long index) {
        unseenIndex = index;
    }

    /** Records that an entry of {@code term} is applied. */
    public void applied(long term) {
        if (term > appliedTerm) {
            appliedTerm = term;
            all.forEach(proposals -> proposals.takenBefore(term).forEach(this::end));
        }
    }

    private void end(PendingProposals<?>.Pending lost) {
        if (lost.index() > unseenIndex) {
            lost.refuse(DropReason.LEADER_CHANGED);
        } else if (lost.isForwarded() && lost.term() != goneTerm) {
            lost.expireBy(group.status().requestTick() + group.config().electionTimeoutTicks());
        } else {
            lost.giveUp();
        }
    }
}
