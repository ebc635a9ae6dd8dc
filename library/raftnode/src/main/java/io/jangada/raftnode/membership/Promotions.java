// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.state.CatchUpRounds;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.MembershipView;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tells the leader when a learner that is meant to vote has caught up. Belongs to the node loop. */
final class Promotions {
    private static final Logger LOGGER = System.getLogger(Promotions.class.getName());

    private final Group group;
    private final Map<Long, CatchUpRounds> rounds = new HashMap<>();
    private Set<Long> voters = Set.of();

    Promotions(Group group) {
        this.group = group;
    }

    void intend(Set<Long> intendedVoters) {
        voters = intendedVoters;
    }

    /** The next leader may remove the entries that a round waits for. */
    void leaderChanged() {
        rounds.clear();
    }

    /** The learners that are meant to vote; none unless this member leads. */
    List<Long> waiting() {
        return voters.isEmpty() || !group.leads()
                ? List.of()
                : group.status().confState().learners().stream().filter(voters::contains).toList();
    }

    /** A learner to promote now. */
    Optional<Long> due(MembershipView leader) {
        List<Long> waiting = waiting();
        rounds.keySet().retainAll(waiting);
        return waiting.stream().filter(id -> leader.isActive(id) && rounds
                .computeIfAbsent(id,
                        _ -> new CatchUpRounds(id, group.config().electionTimeoutTicks()))
                .advance(leader)).findFirst();
    }

    void ended(long id, ChangeResult result) {
        if (result instanceof ChangeResult.Done) {
            LOGGER.log(Level.INFO, "member has caught up and votes member=" + Long.toHexString(id)
                    + " group=" + group.id());
        }
    }
}
