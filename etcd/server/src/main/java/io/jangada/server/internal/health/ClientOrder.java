// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.scheduler.Load;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The figure by which a list of clients is sorted. Its label is a value of {@code jangada top --sort}. */
public enum ClientOrder {
    /** The memory that a client holds, plus its traffic per second. So both a frozen client and a busy one come before a modest one. */
    LOAD,
    /** The calls that it has begun. */
    REQUESTS,
    /** The bytes from the client. */
    IN,
    /** The bytes to the client. */
    OUT,
    /** The memory that it holds now. */
    MEMORY,
    /** The sum of its calls' waits. */
    WAITED,
    /** Its refused calls. */
    REFUSED;

    /** Each request adds this to the traffic, so that a flood of tiny requests counts as heavy. */
    private static final long REQUEST_BYTES = 4 << 10;

    /** The order with this label; empty if there is none. */
    public static Optional<ClientOrder> labelled(String label) {
        return Stream.of(values()).filter(order -> order.label().equals(label)).findFirst();
    }

    /** The labels of all orders. */
    public static List<String> labels() {
        return Stream.of(values()).map(ClientOrder::label).toList();
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Compares clients whose sums cover {@code window}. The load decides between equals. */
    Comparator<Load.OfClient> heaviestFirst(Duration window) {
        return Comparator.comparingLong((Load.OfClient client) -> weight(client, window))
                .thenComparingLong(client -> LOAD.weight(client, window)).reversed();
    }

    private long weight(Load.OfClient client, Duration window) {
        return switch (this) {
            case LOAD -> client.heldBytes()
                    + (client.receivedBytes() + client.sentBytes()
                            + client.requests() * REQUEST_BYTES) * 1_000 / window.toMillis();
            case REQUESTS -> client.requests();
            case IN -> client.receivedBytes();
            case OUT -> client.sentBytes();
            case MEMORY -> client.heldBytes();
            case WAITED -> client.waitedNanos();
            case REFUSED -> client.refusals();
        };
    }
}
