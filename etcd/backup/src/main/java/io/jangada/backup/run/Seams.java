// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.history.Witness;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;

/**
 * The reconnections among the waiting rounds that need a full comparison, which must wait until DEST has the rounds before each.
 * No later round may be stored until then. For the command's thread.
 */
final class Seams {
    /** Each comparison reads as much as a restore. */
    static final int COUNT_MAX = 16;

    private final Deque<Seam> seams = new ArrayDeque<>();
    private long storedCount;

    /** It follows this many stored rounds. */
    private record Seam(long storedCount, Set<Long> runsBefore, Witness witness) {}

    /** Adds a seam after the {@code waitingCount} rounds that wait now. */
    void add(int waitingCount, Set<Long> runsBefore, Witness witness) {
        seams.add(new Seam(storedCount + waitingCount, runsBefore, witness));
    }

    int count() {
        return seams.size();
    }

    /** This command or another has stored the next {@code count} rounds. */
    void roundsStored(int count) {
        storedCount += count;
    }

    /** The runs for the next segment, unless they are the present connection's. */
    Optional<Set<Long>> earlierRuns() {
        return Optional.ofNullable(seams.peek()).map(Seam::runsBefore);
    }

    /** Compares the seams that the chain has reached, and returns whether the next round continues it. */
    boolean proveNextRound(ChainFiles files, long chain) throws IOException {
        while (!seams.isEmpty() && seams.getFirst().storedCount() <= storedCount) {
            if (seams.getFirst().witness().doubtUpToRevision(files.chain(chain, 0)).isPresent()) {
                return false;
            }
            seams.remove();
        }
        return true;
    }
}
