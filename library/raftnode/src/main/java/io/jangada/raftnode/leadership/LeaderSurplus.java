// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import java.util.List;

/**
 * Decides how many leaders this host gives to a peer that has fewer. It gives at most half the difference.
 *
 * <p>At first, neither host passes the mean of this host and its peers. Otherwise, with 582, 418 and 0 leaders, the second host would give
 * away too many, and later get some back. The mean may be out of reach, because of priorities or because the hosts have different groups.
 * So if the counts stand still, this host ignores the mean until it has nothing left to give.
 *
 * <p>Belongs to the node loop.
 */
final class LeaderSurplus {
    private static final int STILL_ROUNDS = 3;

    private List<Integer> lastCounts = List.of();
    private int stillRounds;

    /**
     * Returns the number of leaders to give; 0 for none. After 0, the next call comes a round later.
     *
     * @param lowest the count of the peer that would get them; {@code own} if there is no such peer
     * @param counts those of all peers that answer
     */
    int surplus(int own, int lowest, List<Integer> counts) {
        int half = (own - lowest) / 2;
        if (half <= 0) {
            stillRounds = 0;
            return 0;
        }
        if (stillRounds >= STILL_ROUNDS) {
            return half;
        }
        long sum = own + counts.stream().mapToLong(Integer::longValue).sum();
        int hosts = counts.size() + 1;
        long toMean = Math.min(own - Math.floorDiv(sum, hosts), Math.ceilDiv(sum, hosts) - lowest);
        stillRounds = toMean <= 0 && counts.equals(lastCounts) ? stillRounds + 1 : 0;
        lastCounts = counts;
        return Math.clamp(toMean, 0, half);
    }
}
