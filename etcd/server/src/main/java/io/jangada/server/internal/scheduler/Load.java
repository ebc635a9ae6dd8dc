// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.List;
import java.util.Optional;

/**
 * The scheduler's counts at one moment. Immutable.
 *
 * @param lanes in the order of {@link Lane}
 * @param rateRefusals the requests that a rate limit has refused
 */
public record Load(List<OfLane> lanes, long rateRefusals) {

    /** Copies the list. */
    public Load {
        lanes = List.copyOf(lanes);
    }

    /**
     * The counts of one lane.
     *
     * @param longestWaitNanos among the calls that wait now
     * @param waitedNanos the sum of all waits that have ended
     * @param heaviest the client that has most of the lane; empty if the lane is unused
     */
    public record OfLane(Lane lane, long used, long capacity, int waiting, long longestWaitNanos,
            long waitedNanos, long refusals, Optional<ClientName> heaviest) {}

    /**
     * The counts of one client. The sums begin again if the scheduler has forgotten the client.
     *
     * @param waitedNanos the sum of its calls' waits, with those that still last
     */
    public record OfClient(ClientName name, int connections, long requests, long receivedBytes,
            long sentBytes, long heldBytes, int waiting, long waitedNanos, long refusals) {}
}
