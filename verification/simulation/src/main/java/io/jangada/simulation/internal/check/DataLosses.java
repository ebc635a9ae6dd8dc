// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.check;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the members that have lost acknowledged data, and whose disk shows the loss when they start. Such a member must
 * first get back all entries that were committed before the loss. Until then it must not vote or count for a quorum (Raft
 * thesis 3.8; recovery.md).
 */
final class DataLosses {
    /**
     * For each such member, the highest index that any member had applied at the time of the loss.
     */
    private final Map<Long, Long> losses = new HashMap<>();
    /**
     * For each member, the peers that it has received messages from since it got its current disk.
     */
    private final Map<Long, Set<Long>> acquaintances = new HashMap<>();
    /** For each member that became a learner after its loss, the index of that entry. */
    private final Map<Long, Long> demotions = new HashMap<>();

    /**
     * {@code member} lost data when the highest applied index of all members was {@code applied}.
     */
    void lost(long member, long applied) {
        losses.put(member, Math.max(1, applied));
        demotions.remove(member);
        acquaintances.remove(member);
    }

    /** {@code member} got another disk, which contains no sign of the earlier loss. */
    void replaced(long member) {
        losses.remove(member);
    }

    /** A member applied the configuration {@code conf} at {@code index}. */
    void configuration(long index, ConfState conf) {
        losses.forEach((member, applied) -> {
            if (index > applied && !isVoter(conf, member)) {
                demotions.merge(member, index, Math::min);
            }
        });
    }

    private static boolean isVoter(ConfState conf, long member) {
        return conf.voters().contains(member) || conf.votersOutgoing().contains(member);
    }

    /** Checks that {@code member} has caught up if its status says that it may vote. That ends its loss, as does applying its demotion. */
    void look(long member, RaftStatus status) {
        Long loss = losses.get(member);
        if (loss == null || (!status.votes() && !hasReachedDemotion(member, status))) {
            return;
        }
        if (status.applied() < loss) {
            throw new BrokenPromise("a member that lost data votes only after recovery",
                    "member " + member + " votes with " + status.applied()
                            + " applied, and lost something when " + loss + " was");
        }
        losses.remove(member);
    }

    /* The core gets a change first. A slow apply loop counts it as applied only later. */
    private boolean hasReachedDemotion(long member, RaftStatus status) {
        long demotion = demotions.getOrDefault(member, Long.MAX_VALUE);
        return status.applied() >= demotion
                || (status.applied() == demotion - 1 && !isVoter(status.confState(), member));
    }

    /**
     * Notes that {@code member} received a message from {@code peer}. A message that arrives while the peer has a loss does
     * not count.
     */
    void met(long member, long peer) {
        if (!losses.containsKey(peer)) {
            acquaintances.computeIfAbsent(member, _ -> new HashSet<>()).add(peer);
        }
    }

    /**
     * Whether the recipient must ignore the vote or acknowledgement in {@code message}: the sender
     * is a voter in every configuration of {@code inForce}, has lost data, and was known to the
     * recipient before.
     */
    boolean mustNotCount(Message message, Collection<ConfState> inForce) {
        long member = message.from();
        return losses.containsKey(member) && !demotions.containsKey(member)
                && acquaintances.getOrDefault(message.to(), Set.of()).contains(member)
                && inForce.stream().allMatch(conf -> isVoter(conf, member));
    }

    /** Checks that a member with a loss neither grants a vote nor asks for one. */
    void sent(Message message) {
        boolean votes = message instanceof Message.VoteRequest
                || (message instanceof Message.VoteResponse one && one.granted());
        if (votes && losses.containsKey(message.from())) {
            throw new BrokenPromise("a member that lost data gives no vote",
                    "member " + message.from() + " sends " + message);
        }
    }
}
