// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import io.jangada.benchmarks.load.Proposer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/** One of three hosts of a measured system, in this process. It runs until the process ends. */
interface Host {
    String ADDRESS = "127.0.0.1";
    int PAYLOAD_BYTES = 256;

    /**
     * Where a host runs.
     *
     * @param number from 1 to 3
     * @param ports of all hosts, in the order of their numbers
     */
    record Place(int number, List<Integer> ports, Path directory) {
        int port() {
            return ports.get(number - 1);
        }
    }

    /**
     * A group on this host. The two questions only read published state, so they wake no group. Any thread.
     *
     * @param leads whether this member leads, and has committed an entry of its term
     * @param votes whether this member may vote, and knows the leader
     */
    record Group(BooleanSupplier leads, BooleanSupplier votes, Proposer proposer) {}

    /** Begins {@code group} with a member on each host, or continues it from the disk. Main thread. */
    Group start(int group) throws IOException;
}
