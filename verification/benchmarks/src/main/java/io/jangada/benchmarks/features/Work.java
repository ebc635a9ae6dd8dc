// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.benchmarks.servers.Calls;
import java.io.IOException;
import java.util.SplittableRandom;

/**
 * What the clients of one cluster do in each run of a row. Immutable.
 *
 * @param clients the number of operations in flight
 * @param countMax a run ends early after this many operations
 * @param before prepares each run, and is not measured
 * @param after follows each run, even a failed one, and is not measured
 */
record Work(int clients, int countMax, Operation operation, Step before, Step after) {
    /** Clients that keep a cluster busy with short calls. */
    static final int MANY = 16;
    /** One client for each member, for calls that may take long. */
    static final int FEW = Site.MEMBERS;

    /** One measured operation, of one or more calls. It throws if a call fails or a response is wrong. */
    interface Operation {
        void perform(Turn turn) throws IOException, InterruptedException;
    }

    /** Work that is not measured. */
    interface Step {
        Step NONE = () -> {};

        void run() throws IOException, InterruptedException;
    }

    /** One client's turn: the {@code number}th operation of the run. Both numbers count from 0. */
    record Turn(int client, int number, Calls calls, SplittableRandom random) {}

    static Work of(int clients, Operation operation) {
        return new Work(clients, Integer.MAX_VALUE, operation, Step.NONE, Step.NONE);
    }

    /** A single operation in each run. */
    static Work once(Operation operation) {
        return of(1, operation).limitedTo(1);
    }

    Work limitedTo(int count) {
        return new Work(clients, count, operation, before, after);
    }

    Work preparedBy(Step step) {
        return new Work(clients, countMax, operation, step, after);
    }

    Work followedBy(Step step) {
        return new Work(clients, countMax, operation, before, step);
    }
}
