// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.peers.PeerHealth;
import io.jangada.raftnode.protocol.internal.OnlyVoter;
import java.util.Comparator;
import java.util.function.LongPredicate;

/**
 * Shortens the wait for the first leader after a start, like etcd's initial-election-tick-advance.
 * <ol>
 * <li>The only voter of a group campaigns at once.
 * <li>Another member waits until it is connected to a majority. An earlier campaign would fail, and
 * cost another election timeout.
 * <li>It then skips most of its first election timeout, because it would now hear an existing
 * leader within a heartbeat.
 * <li>A tick later, the connected voter that is first by {@link NextLeader#electionOrder} campaigns. So members
 * that start together do not split their votes. If this campaign fails, the others' random timeouts
 * expire. The candidate asks for pre-votes, so it does not disturb a leader that it has not heard
 * yet.
 * </ol>
 *
 * <p>Belongs to the node loop.
 */
public final class FirstElection {
    /** The ticks that remain of the timeout, besides its random part, to hear from a leader. */
    private static final int TICKS_LEFT = 2;
    /** After this number of election timeouts, members wait as usual. */
    private static final int TIMEOUTS_MAX = 5;
    /** The core accepts only a limited number of ticks at once. */
    private static final int TICKS_AT_ONCE = 64;

    /** The operations of the core that this class uses. */
    public interface Core {
        /** Starts a campaign. */
        void campaign();

        /** Whether the member is a follower. */
        boolean follows();

        /** Advances the core's clock by a tick. */
        void tick();
    }

    private final Core core;
    private final LongPredicate counts;
    private final long member;
    private final long lastTick;
    private int ticksToSkip;
    private final boolean preVote;
    private final Comparator<Long> precedence;
    private boolean over;

    /**
     * For a member that has just started.
     *
     * @param member this member's ID
     * @param counts see {@link PeerHealth#counts}
     */
    public FirstElection(GroupConfig config, long member, LongPredicate counts,
            Comparator<Long> precedence, Core core) {
        this.core = core;
        this.counts = counts;
        this.member = member;
        lastTick = (long) TIMEOUTS_MAX * config.electionTimeoutTicks();
        ticksToSkip = config.electionTimeoutTicks() - TICKS_LEFT;
        preVote = config.preVote();
        this.precedence = precedence;
        over = !config.earlyElection();
    }

    /**
     * Checks whether to skip ticks or to campaign. Called at the start with {@code now} 0, and then
     * at each tick until there is a leader.
     */
    public void tick(long now, long leader, ConfState voters) {
        if (over) {
            return;
        }
        if (leader != 0 || now > lastTick) {
            over = true;
        } else if (voters.isJoint() || !voters.voters().contains(member)) {
            return; // This member may still become a voter by entries in its log.
        } else if (OnlyVoter.is(member, voters)) {
            if (core.follows()) {
                // Otherwise it already campaigns, and its own vote is on its way to the disk.
                core.campaign();
            }
        } else if (reachesMajority(voters)) {
            hurry(voters);
        }
    }

    boolean isOver() {
        return over;
    }

    /** Leaves out step 3. If the hosts tell each other who leads, that step would only let the timeouts race the first candidate. */
    public void skipNoTicks() {
        if (preVote) {
            ticksToSkip = 0;
        }
    }

    private void hurry(ConfState voters) {
        if (ticksToSkip > 0) {
            int ticks = Math.min(ticksToSkip, TICKS_AT_ONCE);
            ticksToSkip -= ticks;
            for (int i = 0; i < ticks; i++) {
                core.tick();
            }
        } else {
            over = true;
            if (preVote && isFirst(voters)) {
                core.campaign();
            }
        }
    }

    private boolean isFirst(ConfState voters) {
        return voters.voters().stream()
                .noneMatch(voter -> precedence.compare(voter, member) < 0
                        && counts.test(voter));
    }

    private boolean reachesMajority(ConfState voters) {
        long reached = voters.voters().stream()
                .filter(voter -> voter == member || counts.test(voter)).count();
        return reached > voters.voters().size() / 2;
    }
}
