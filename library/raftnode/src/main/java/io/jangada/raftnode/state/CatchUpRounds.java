// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

/**
 * Decides when a learner may become a voter, for joins, moves and repairs alike. In each round, the learner receives the entries that the
 * leader had when the round began. It has caught up once a round takes at most an election timeout (Raft thesis 4.2.1). Under steady
 * writes, a distant member never has the newest entry, so no test of one instant would do. Belongs to the node loop.
 */
public final class CatchUpRounds {
    private final long learner;
    private final long roundTicksMax;
    private long roundTick = -1;
    private long roundIndex;

    public CatchUpRounds(long learner, long roundTicksMax) {
        this.learner = learner;
        this.roundTicksMax = roundTicksMax;
    }

    /** Returns whether the learner has caught up. The first call begins the first round. */
    public boolean advance(MembershipView leader) {
        if (roundTick < 0) {
            beginRound(leader);
        }
        if (leader.match(learner) < roundIndex
                || !leader.health().isHeard(learner, leader.core())) {
            return false;
        }
        boolean wasQuick = leader.nowTick() - roundTick <= roundTicksMax;
        beginRound(leader);
        return wasQuick;
    }

    /** The index that ends the current round. */
    public long roundIndex() {
        return roundIndex;
    }

    private void beginRound(MembershipView leader) {
        roundTick = leader.nowTick();
        roundIndex = leader.lastIndex();
    }
}
