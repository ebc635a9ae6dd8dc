// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.quorum;

import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * A set of voters that decides by majority (Raft thesis 3.4, 3.6; etcd raft: MajorityConfig).
 * Immutable.
 *
 * <p>An empty set agrees to everything, so the empty half of a {@link JointConfig} never decides.
 *
 * @param voters the voters' IDs
 */
public record MajorityConfig(IdSet voters) {
    /** An empty set of voters. */
    public static final MajorityConfig EMPTY = new MajorityConfig(IdSet.EMPTY);

    /** The committed index of an empty set of voters: no limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** The number of voters in a quorum. */
    public int quorum() {
        return voters.size() / 2 + 1;
    }

    /**
     * The highest index that a majority has acknowledged; {@link #UNLIMITED} without voters.
     *
     * @param acknowledged returns the acknowledged index of each voter; 0 if none is known
     */
    public long committedIndex(LongUnaryOperator acknowledged) {
        return committedIndex(acknowledged, new long[voters.size()]);
    }

    /**
     * As above, without an allocation.
     *
     * @param scratch overwritten; must have room for all voters
     */
    public long committedIndex(LongUnaryOperator acknowledged, long[] scratch) {
        int count = voters.size();
        if (count == 0) {
            return UNLIMITED;
        }
        for (int i = 0; i < count; i++) {
            insert(scratch, i, acknowledged.applyAsLong(voters.at(i)));
        }
        return scratch[count - quorum()];
    }

    /**
     * Inserts a number into the first {@code count} numbers, which are ascending. There are so few
     * that this is faster than a sort.
     */
    private static void insert(long[] ascending, int count, long index) {
        int at = count;
        while (at > 0 && ascending[at - 1] > index) {
            ascending[at] = ascending[at - 1];
            at--;
        }
        ascending[at] = index;
    }

    /** The state of an election; won without voters. */
    public VoteResult voteResult(LongFunction<Vote> votes) {
        if (voters.isEmpty()) {
            return VoteResult.WON;
        }
        int granted = 0;
        int missing = 0;
        for (int i = 0; i < voters.size(); i++) {
            switch (votes.apply(voters.at(i))) {
                case GRANTED -> granted++;
                case MISSING -> missing++;
                case REFUSED -> {
                }
            }
        }
        if (granted >= quorum()) {
            return VoteResult.WON;
        }
        return granted + missing >= quorum() ? VoteResult.PENDING : VoteResult.LOST;
    }
}
