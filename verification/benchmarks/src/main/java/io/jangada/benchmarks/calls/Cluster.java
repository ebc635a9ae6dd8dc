// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import io.jangada.benchmarks.load.Proposer;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.util.List;

/** Three members of one library in this process, each with a {@link Register}. Main thread. */
interface Cluster {

    /** Repeats an operation, and checks each result. */
    interface Load extends Proposer {
        /** Undoes the preparations. Throws if they have not held. */
        default void finish() throws IOException, InterruptedException {}
    }

    /**
     * Prepares a load. Each operation of {@link Case.Operation#SNAPSHOT} is a small command, and then a snapshot of the leader.
     *
     * @param input the payload of a command, or the expected answer of a read
     */
    Load prepare(Case what, Bytes input) throws IOException, InterruptedException;

    /** Stops a follower with its network, and returns its position in {@link #registers}. */
    int stopFollower() throws IOException, InterruptedException;

    /** Starts a stopped member on its old files, with a new register. */
    void start(int member) throws IOException;

    /** By member, the registers of its groups. */
    List<List<Register>> registers();

    /** The number of commands and firings that callers have seen. */
    long acknowledgedCount();

    void close() throws InterruptedException;
}
