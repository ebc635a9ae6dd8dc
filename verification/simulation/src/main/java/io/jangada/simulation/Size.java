// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

/** A numeric parameter of a {@link Scenario}. */
public enum Size {
    /** Voters at the start, at least 1; a seed chooses 1 to 7. */
    VOTERS(1),
    /** Learners that are added soon after the start; a seed chooses 0 to 3. */
    LEARNERS(0),
    /** Clients that run at the same time, at least 1; a seed chooses 1 to 8, or one crowd. */
    CLIENTS(1),
    /**
     * Clients that send requests at the same time to the same member, at least 1; a seed chooses 1,
     * or 2 to 10.
     */
    CROWD(1),
    /** Watchers that run at the same time. */
    WATCHERS(0),
    /** Requests of all clients per second; fewer if answers take long. With 0 the seed decides. */
    RATE(0),
    /** Length of the members' tick in milliseconds, at least 1; a seed chooses 20 to 100. */
    TICK(1);

    private final int least;

    Size(int least) {
        this.least = least;
    }

    /** The minimum number. */
    public int least() {
        return least;
    }

    /**
     * Returns {@code count}.
     *
     * @throws IllegalArgumentException if {@code count} is too small
     */
    int checked(int count) {
        if (count < least) {
            throw new IllegalArgumentException(this + ": " + count + ", below " + least);
        }
        return count;
    }
}
