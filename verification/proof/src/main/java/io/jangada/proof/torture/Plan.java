// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The settings of a run. Immutable.
 *
 * @param server the server's program and its first arguments; etcd's flags follow them
 * @param folder the folder for data and logs; it must be empty or not exist yet
 * @param members the number of members, 1 to 9
 * @param time how long the load and the faults last; longer if a kind of fault has not happened by then
 * @param faults the kinds of faults; empty for a run without faults
 * @param seed decides the requests and the order of the faults
 * @param clients the number of clients, 1 to 256
 * @param rate how many operations all clients together send in a second, at most
 * @param keys the number of keys, 1 to 10,000
 */
public record Plan(List<String> server, Path folder, int members, Duration time,
        Set<FaultKind> faults, long seed, int clients, int rate, int keys) {

    /** A longer history would not fit into memory. */
    public static final long OPERATIONS_MAX = 2_000_000;

    /**
     * Copies the collections.
     *
     * @throws IllegalArgumentException if a number is out of range, or if the run would have more than {@link #OPERATIONS_MAX} operations
     */
    public Plan {
        server = List.copyOf(server);
        faults = Set.copyOf(faults);
        between("--members", members, 1, 9);
        between("--clients", clients, 1, 256);
        between("--keys", keys, 1, 10_000);
        between("--rate", rate, 1, 1_000_000);
        between("--time in seconds", time.toSeconds(), 1, 604_800);
        if (rate * time.toSeconds() > OPERATIONS_MAX) {
            throw new IllegalArgumentException(rate + " operations/s for " + time.toSeconds()
                    + " s would exceed the " + OPERATIONS_MAX
                    + " operations that fit in memory: reduce --rate or --time");
        }
    }

    private static void between(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", must be from " + least + " to " + most);
        }
    }
}
