// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Message;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks that a leader has received the votes and acknowledgements that it needs, from a quorum of
 * its own current configuration. A leader needs votes of its term. To commit an entry, it needs
 * acknowledgements in its term, up to an entry of that term (Raft thesis 3.4, 3.6.2, 4.3).
 * {@link Commits} checks what members sent, against all possible configurations. This class checks
 * what the leader received, against the configuration that it uses.
 */
final class Quorums {
    private final Map<InTerm, Set<Long>> votes = new HashMap<>();
    /** For each leader, the index up to which each member has acknowledged the log to it. */
    private final Map<InTerm, Map<Long, Long>> acknowledged = new HashMap<>();
    private final Map<InTerm, Long> committed = new HashMap<>();

    /** Records a vote or an acknowledgement that has arrived, and that its recipient may count. */
    void arrived(Message message) {
        switch (message) {
            case Message.VoteResponse one when one.granted() -> votes
                    .computeIfAbsent(new InTerm(one.to(), one.term()), _ -> new HashSet<>())
                    .add(one.from());
            case Message.AppendResponse one -> acknowledged
                    .computeIfAbsent(new InTerm(one.to(), one.term()), _ -> new HashMap<>())
                    .merge(one.from(), one.index(), Math::max);
            default -> {
            }
        }
    }

    /**
     * Checks that a quorum elected {@code leader}, and acknowledged each index that it has
     * committed since.
     *
     * @param index the leader's commit index
     * @param first the first entry of the leader's own term in its log
     * @param inForce the configurations that the leader uses or has just replaced
     */
    void leads(InTerm leader, long index, long first, Set<ConfState> inForce) {
        Long before = committed.get(leader);
        if (before == null) { // The leader learned this commit index as a follower.
            committed.put(leader, index);
            elected(leader, inForce);
        } else if (index > before) {
            committed.put(leader, index);
            Set<Long> have = new HashSet<>(Set.of(leader.member()));
            acknowledged.getOrDefault(leader, Map.of()).forEach((member, to) -> {
                if (to >= Math.max(first, index)) {
                    have.add(member);
                }
            });
            check("committed by a quorum in force", leader, () -> "calls " + index
                    + " committed, which is acknowledged by " + have, have, inForce);
        }
    }

    private void elected(InTerm leader, Set<ConfState> inForce) {
        Set<Long> voted = new HashSet<>(votes.getOrDefault(leader, Set.of()));
        voted.add(leader.member());
        check("elected by a quorum in force", leader, () -> "leads by the votes of " + voted, voted,
                inForce);
    }

    private static void check(String promise, InTerm leader, Supplier<String> what,
            Set<Long> members,
            Set<ConfState> inForce) {
        if (!inForce.isEmpty()
                && inForce.stream().noneMatch(conf -> Commits.isQuorum(conf, members))) {
            throw new BrokenPromise(promise,
                    "in " + leader + ", it " + what.get() + ", in none of " + inForce);
        }
    }
}
