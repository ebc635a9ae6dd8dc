// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** Draws the rounds of a seed. It deals the kinds of bursts like cards, so even the shortest run has each kind. Used by one thread. */
final class Rounds {

    /** These first rounds have each kind of burst, a compaction, a backup and a restart. */
    static final int COUNT_MIN = 2;
    /** The position of the only member that restarts. The others run long enough to show a leak. */
    static final int RESTARTED_MEMBER = LimitedCluster.SIZE - 1;

    private static final int BURST_COUNT = Burst.Kind.values().length / COUNT_MIN;
    private static final int ROUNDS_PER_BACKUP = 4;
    private static final int ROUNDS_PER_RESTART = 8;

    /**
     * The work that runs at the same time.
     *
     * @param busiestMember the position of the member that gets most bursts, and makes the backup
     */
    record Round(List<Burst> bursts, int busiestMember, boolean hasBackup, boolean hasRestart) {}

    private final SplittableRandom random;
    private final List<Burst.Kind> deck = new ArrayList<>();
    private int count;

    Rounds(long seed) {
        random = new SplittableRandom(seed);
    }

    Round next() {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Burst.Kind.values()));
            Collections.shuffle(deck, random);
        }
        count++;
        boolean hasRestart = count % ROUNDS_PER_RESTART == COUNT_MIN;
        int servingCount = hasRestart ? RESTARTED_MEMBER : LimitedCluster.SIZE;
        int busiest = random.nextInt(servingCount);
        List<Burst> bursts = new ArrayList<>();
        while (bursts.size() < BURST_COUNT) {
            int member = random.nextInt(3) == 0 ? random.nextInt(servingCount) : busiest;
            bursts.add(new Burst(deck.removeLast(), member, random.nextLong()));
        }
        return new Round(List.copyOf(bursts), busiest, count % ROUNDS_PER_BACKUP == 1, hasRestart);
    }
}
