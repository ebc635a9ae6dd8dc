// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The statistics of one peer since it was added. Immutable.
 *
 * @param id the peer's ID
 * @param connection the state of the stream to the peer
 * @param sent messages that were written to the stream
 * @param dropped messages that were not sent, because the peer was disconnected, its queue was
 *     full, or the message was too large
 * @param received messages from the peer that this member has accepted
 * @param refused messages from the peer that this member has not accepted, because it was busy
 *     or not the recipient
 * @param queued messages that currently wait for the stream
 * @param roundTrips the peer's response times to pings
 */
public record PeerStats(long id, Connection connection, Traffic sent, Traffic dropped,
        Traffic received, Traffic refused, Traffic queued, RoundTrips roundTrips) {

    /** Statistics without round trips. */
    public PeerStats(long id, Connection connection, Traffic sent, Traffic dropped,
            Traffic received, Traffic refused, Traffic queued) {
        this(id, connection, sent, dropped, received, refused, queued, RoundTrips.NONE);
    }

    /**
     * The number and size of messages.
     *
     * @param messages the number of messages
     * @param bytes their size; for queued and dropped messages, without frames
     */
    public record Traffic(long messages, long bytes) {
        /** No traffic. */
        public static final Traffic NONE = new Traffic(0, 0);
    }

    /**
     * The round-trip times of pings, from writing them to the stream until their answers.
     *
     * @param counts the number of pings of at most {@link #LEAST_NANOS}, then of those up to
     *     twice that time, and so on for {@link #BOUNDS} bounds; the last number counts all longer
     *     ones
     * @param nanos the sum of all times
     */
    public record RoundTrips(List<Long> counts, long nanos) {
        /** The first bound: 0.1 ms. */
        public static final long LEAST_NANOS = 100_000;
        /** The number of bounds; the last one is 3.3 s. */
        public static final int BOUNDS = 16;
        /** No round trips. */
        public static final RoundTrips NONE = new RoundTrips(Collections.nCopies(BOUNDS + 1, 0L),
                0);

        public RoundTrips {
            counts = List.copyOf(counts);
        }
    }

    /**
     * The state of the stream to a peer.
     *
     * @param since the time when it was connected; empty if it is not connected
     * @param connects the number of successful connects
     * @param lastFailure the reason of the last failure; empty if there was none
     */
    public record Connection(Optional<Instant> since, long connects, String lastFailure) {}

    /** Whether the stream to the peer is connected. */
    public boolean isConnected() {
        return connection.since().isPresent();
    }
}
