// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.jangada.benchmarks.load.Proposer;
import java.io.IOException;

/**
 * Three members of one system in this JVM, with a leader. All proposals have the same payload. Any
 * thread may propose and receive results; {@link #close} blocks.
 */
interface ReplicatedGroup extends Proposer, AutoCloseable {
    /** The number of commands that each member has applied; the leader comes first. */
    long[] applied();

    /** Stops all members. Their files stay. */
    @Override
    void close() throws IOException;
}
