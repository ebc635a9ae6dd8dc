// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderAnswer;
import io.jangada.raftnode.protocol.internal.PeerMessage.LeaderOffer;
import io.jangada.raftnode.state.Groups;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides which of the offered groups this host takes. Belongs to the node loop. */
final class IncomingOffers {
    private static final int EXPECTED_MAX = 2 * LeaderOffer.GROUPS_MAX;
    /** Longer than a {@link TransferBatch} takes to begin its transfers. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Logger LOGGER = System.getLogger(IncomingOffers.class.getName());

    private final TransferPlan plan;
    private final Groups<NextLeader> groups;
    /** When this host accepted each group that it does not lead yet. These count as led, or several peers would fill the same gap. */
    private final Map<Long, Long> expected = new HashMap<>();

    IncomingOffers(TransferPlan plan, Groups<NextLeader> groups) {
        this.groups = groups;
        this.plan = plan;
    }

    LeaderAnswer answer(long from, LeaderOffer offer, long nowNanos) {
        expected.values().removeIf(sinceNanos -> nowNanos - sinceNanos >= PATIENCE_NANOS);
        Set<Long> accepted = new TreeSet<>();
        Set<Long> declined = new TreeSet<>();
        new TreeMap<>(offer.priorities()).forEach((group, leadersPriority) -> {
            NextLeader nextLeader = groups.get(group);
            if (nextLeader == null || !nextLeader.canSucceed(from)) {
                declined.add(group);
            } else if (!ranksAsOffered(nextLeader.priority(nextLeader.group().memberId()),
                    leadersPriority, offer)) {
                declined.add(group);
                warn(nextLeader, from);
            } else if (accepted.size() < offer.wantedCount() && expected.size() < EXPECTED_MAX
                    && (!offer.isForBalance()
                            || offer.leaderCount() - accepted.size() - leaderCount() >= 2)) {
                accepted.add(group);
                expected.put(group, nowNanos);
            }
        });
        return new LeaderAnswer(offer.number(), leaderCount(), accepted, declined);
    }

    /** Records that this member leads {@code group}. */
    void arrived(long group) {
        expected.remove(group);
    }

    private int leaderCount() {
        return plan.leaderCount() + expected.size();
    }

    private static boolean ranksAsOffered(int own, int leaders, LeaderOffer offer) {
        return offer.isForBalance() ? own >= leaders : own > leaders;
    }

    private void warn(NextLeader nextLeader, long leader) {
        if (nextLeader.isFirstDisagreement()) {
            String event = "members differ in their priorities";
            LOGGER.log(nextLeader.group().level(Level.WARNING, event), event
                    + ", so this member declines the leadership transfer: pass the same priorities to"
                    + " RaftNode.leaderPriorities on all members"
                    + nextLeader.group().logFields() + " leader=" + Long.toHexString(leader));
        }
    }
}
