// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.util.random.RandomGenerator;

/**
 * Decides which unforced changes survive a crash. It is called once for each changed sector, in the
 * order of path and position. Then it is called once for each changed name, in the order of the
 * changes; after the first lost one, all later ones are lost too.
 */
@FunctionalInterface
public interface Tear {
    /** No unforced change survives. */
    Tear LOSE_ALL = _ -> false;

    /** All changes survive, as if only the process had ended. */
    Tear KEEP_ALL = _ -> true;

    /** The first, third, … survive. */
    Tear KEEP_EVEN = nth -> nth % 2 == 0;

    /** The second, fourth, … survive. */
    Tear KEEP_ODD = nth -> nth % 2 == 1;

    /** Only the first survives. */
    Tear KEEP_FIRST = nth -> nth == 0;

    /** Only the first is lost. */
    Tear LOSE_FIRST = nth -> nth != 0;

    /** Whether the {@code nth} change, counted from 0, survives. */
    boolean survives(long nth);

    /** Decides randomly for each change. */
    static Tear random(RandomGenerator random) {
        return _ -> random.nextBoolean();
    }
}
