// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.network.HostPort;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.group.Group;
import io.jangada.raftnode.group.GroupEvent;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.recovery.VotingGroup;
import io.jangada.raftnode.recovery.VotingRight;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Handles a rival: a group with the same number that other members have begun separately. Both groups would acknowledge writes, so this
 * member stops its group or logs an error. Belongs to the node loop.
 */
final class Rivals {
    private static final Logger LOGGER = System.getLogger(Rivals.class.getName());

    /** The groups whose rival this member has logged. */
    private final Set<Long> warned = new TreeSet<>();

    /**
     * Handles the claim of {@code peer} that the group has begun without this member. Stops the group if it is still in its initial
     * state here.
     */
    static void begunWithout(VotingGroup voting, long peer) {
        Group group = voting.group();
        if (voting.storage().durable().equals(Generations.BOOTSTRAP)) {
            voting.loop().fail(new AlreadyBegunException(group.memberId(), group.id(), peer));
        }
    }

    /** Handles a message from {@code leader}, which listens at {@code addresses}, while this member is on its own in the group. */
    void heardLeader(VotingGroup voting, long leader, List<HostPort> addresses) {
        Group group = voting.group();
        if (voting.votingRight().state() == VotingRight.State.LEFT_BEHIND) {
            voting.loop().fail(new LeftBehindException(group.memberId(), group.id(),
                    new Member(leader, addresses)));
        } else if (group.leads()
                && voting.votingRight().hasAnswerOf(leader) && warned.add(group.id())) {
            voting.loop().handle(new GroupEvent.RivalHeard());
            LOGGER.log(group.level(Level.ERROR, "there are two groups of one number"),
                    "there are two groups of this number, and each acknowledges"
                            + " writes: member {1} leads one alone, and member {2} leads members that have"
                            + " begun it anew. Choose one side, and export the group on the other: it has the"
                            + " only copy of its writes. Then destroy this group there, start it with"
                            + " GroupStart.JOIN and an empty state, and let the leader add those members"
                            + " group={0,number,#}",
                    group.id(), Long.toHexString(group.memberId()), Long.toHexString(leader));
        }
    }
}
