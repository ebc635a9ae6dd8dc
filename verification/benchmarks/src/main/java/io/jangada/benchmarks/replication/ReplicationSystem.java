// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import java.io.IOException;
import java.nio.file.Path;
import org.agrona.concurrent.BackoffIdleStrategy;

/** The systems that are measured. */
enum ReplicationSystem {
    JANGADA,
    /** Aeron Cluster with its default idle strategy: a thread spins and yields, and then parks for up to 1 ms. */
    AERON,
    /** Aeron Cluster with threads that do not spin, and park for up to 250 µs. */
    AERON_PARKING, JRAFT, RATIS;

    /**
     * Starts three members with their files below {@code directory}, which must be empty or
     * missing. Waits for a leader.
     *
     * @param payloadBytes the size of each proposal
     * @param caller ignored for Aeron, whose one client thread both proposes and receives the results
     * @throws IOException if the disk or the network fails, or there is no leader within 30 s
     */
    ReplicatedGroup open(Path directory, int payloadBytes, Caller caller)
            throws IOException, InterruptedException {
        byte[] payload = new byte[payloadBytes];
        for (int i = 0; i < payloadBytes; i++) {
            payload[i] = (byte) (i * 31 + 7);
        }
        return switch (this) {
            case JANGADA -> caller.calling(JangadaGroup.open(directory, payload));
            case AERON -> AeronGroup.open(directory, payload, BackoffIdleStrategy::new);
            case AERON_PARKING -> AeronGroup.open(directory, payload,
                    () -> new BackoffIdleStrategy(0, 0, 1_000, 250_000));
            case JRAFT -> caller.calling(JraftGroup.open(directory, payload));
            case RATIS -> caller.calling(RatisGroup.open(directory, payload));
        };
    }
}
