// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.scheduler.ClientName;
import io.jangada.server.internal.scheduler.Load;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The load of each client in the last one to two {@link #PERIOD}s. The scheduler's sums only grow, so this class keeps two earlier copies
 * of them, and subtracts the older one. Thread-safe: the server loop publishes the copies.
 */
public final class RecentClients {
    static final Duration PERIOD = Duration.ofSeconds(10);

    private final Supplier<List<Load.OfClient>> counts;
    private final LongSupplier nanos;
    /** Written by the server loop, read by any thread. */
    private volatile Baseline older;
    private Baseline newer;

    private record Baseline(long nanos, Map<ClientName, Load.OfClient> clients) {}

    /** {@code counts} are the scheduler's, and {@code nanos} is a clock that never goes back. */
    public RecentClients(Supplier<List<Load.OfClient>> counts, LongSupplier nanos) {
        this.counts = counts;
        this.nanos = nanos;
        newer = new Baseline(nanos.getAsLong(), Map.of());
        older = newer;
    }

    /** Moves the window if a period has passed. The server loop calls this at least once a second. */
    public void tick() {
        long nowNanos = nanos.getAsLong();
        if (nowNanos - newer.nanos >= PERIOD.toNanos()) {
            older = newer;
            newer = new Baseline(nowNanos,
                    counts.get().stream().collect(
                            Collectors.toUnmodifiableMap(Load.OfClient::name, client -> client)));
        }
    }

    /** The heaviest clients by {@code order}. */
    public TopClients top(ClientOrder order) {
        Baseline start = older;
        List<Load.OfClient> active = activeSince(start);
        Duration window = Duration.ofNanos(
                Math.max(nanos.getAsLong() - start.nanos, Duration.ofSeconds(1).toNanos()));
        return new TopClients(window.toMillis(), active.size(),
                active.stream().sorted(order.heaviestFirst(window))
                        .limit(TopClients.ROWS_MAX).map(TopClients.Row::of).toList());
    }

    /** The client with the most refusals; empty if no client has one. */
    public Optional<ClientName> mostRefused() {
        return activeSince(older).stream().filter(client -> client.refusals() > 0)
                .max(Comparator.comparingLong(Load.OfClient::refusals)).map(Load.OfClient::name);
    }

    private List<Load.OfClient> activeSince(Baseline start) {
        return counts.get().stream().map(client -> since(start, client))
                .filter(client -> client.connections() > 0 || sums(client).anyMatch(sum -> sum > 0))
                .toList();
    }

    private static Load.OfClient since(Baseline start, Load.OfClient now) {
        Load.OfClient before = start.clients.get(now.name());
        if (before == null) {
            return now;
        }
        Load.OfClient growth = new Load.OfClient(now.name(), now.connections(),
                now.requests() - before.requests(),
                now.receivedBytes() - before.receivedBytes(), now.sentBytes() - before.sentBytes(),
                now.heldBytes(),
                now.waiting(), now.waitedNanos() - before.waitedNanos(),
                now.refusals() - before.refusals());
        // A sum shrinks only if the scheduler has dropped the client, and has begun again from zero.
        return sums(growth).anyMatch(sum -> sum < 0) ? now : growth;
    }

    private static LongStream sums(Load.OfClient client) {
        return LongStream.of(client.requests(), client.receivedBytes(), client.sentBytes(),
                client.waitedNanos(), client.refusals());
    }
}
