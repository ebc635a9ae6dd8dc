// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.LinkedHashMap;
import java.util.Map;

/** The connections and counts of one client. The scheduler's lock guards it. */
final class Client {
    final ClientName name;
    /** By the transport's object for the connection; the oldest first. */
    final Map<Object, Connection> connections = new LinkedHashMap<>();
    /** Its amount in each lane. */
    final long[] used = new long[Lane.COUNT];
    /** The part of {@link #used} that is {@linkplain Claim#isStreamed streamed}. */
    final long[] streamed = new long[Lane.COUNT];
    long requests;
    long receivedBytes;
    long sentBytes;
    long refusals;
    private int waiting;
    /** The sum of the times at which waits ended, minus those at which waits began. It may overflow; the result does not. */
    private long waitBalanceNanos;

    /** The calls of one client on one connection. A connection may carry the calls of several users. */
    static final class Connection {
        final Client client;
        final Object key;
        /** The oldest first. */
        final Chain<Call> calls = new Chain<>();
        final long[] used = new long[Lane.COUNT];
        /** The part of {@link #used} that is {@linkplain Claim#isStreamed streamed}. */
        final long[] streamed = new long[Lane.COUNT];

        Connection(Client client, Object key) {
            this.client = client;
            this.key = key;
        }
    }

    Client(ClientName name) {
        this.name = name;
    }

    void waitBegins(long nowNanos) {
        waiting++;
        waitBalanceNanos -= nowNanos;
    }

    void waitEnds(long nowNanos) {
        waiting--;
        waitBalanceNanos += nowNanos;
    }

    Load.OfClient load(long nowNanos) {
        long heldBytes = 0;
        for (Lane lane : Lane.values()) {
            heldBytes += lane.isMemory() ? used[lane.index()] : 0;
        }
        return new Load.OfClient(name, connections.size(), requests, receivedBytes, sentBytes,
                heldBytes, waiting, waitBalanceNanos + waiting * nowNanos, refusals);
    }
}
