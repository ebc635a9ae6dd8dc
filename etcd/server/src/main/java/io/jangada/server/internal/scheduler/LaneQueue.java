// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whose turn it is in one lane. Clients take turns, and so do the connections of each client. The claims of a connection keep their
 * order. The scheduler's lock guards the queue.
 *
 * <p>The lane gives turns while it is below its capacity, whatever their size. So it exceeds the capacity by at most one turn, and a large
 * claim neither starves nor holds up the others. The same goes for the shares of a client and of a connection.
 */
final class LaneQueue {
    /** A client that freezes keeps its memory. So it gets only a part, even while nobody else asks. */
    private static final int CLIENT_PARTS = 2;
    private static final int CONNECTION_PARTS = 8;
    /** With its reserve, the lane of small responses holds this many times its capacity. */
    static final int RESERVE_FACTOR = 3;

    final Lane lane;
    final long capacity;
    final long limit;
    /** The next client comes first, and so does its next connection. */
    private final SequencedMap<Client, SequencedMap<Client.Connection, SequencedSet<Claim>>> waiting = new LinkedHashMap<>();
    private int waitingCount;
    private long used;
    private long waitedNanos;
    long refusals;

    LaneQueue(Lane lane, Capacities capacities) {
        this.lane = lane;
        this.capacity = capacities.of(lane);
        this.limit = capacities.limit(lane);
    }

    void count(Call call, long amount) {
        int index = lane.index();
        used += amount;
        call.used[index] += amount;
        call.connection.used[index] += amount;
        call.connection.client.used[index] += amount;
    }

    /** Whether a new claim gets its turn at once. It overtakes nobody who could have a turn: the scheduler leaves no such claim waiting. */
    boolean admits(Client.Connection connection) {
        return (!isFull() && isBelowShare(connection.client) && isBelowShare(connection))
                || mayUseReserve(connection);
    }

    /* Frozen connections may have used up the share of their client, whose other connections must still get small responses. */
    private boolean mayUseReserve(Client.Connection connection) {
        return lane == Lane.SMALL_RESPONSES
                && connection.used[lane.index()] <= Lane.SMALL_BYTES_MAX / 8
                && used < RESERVE_FACTOR * capacity;
    }

    private boolean isBelowShare(Client client) {
        return !lane.isMemory() || client.used[lane.index()] * CLIENT_PARTS < capacity;
    }

    private boolean isBelowShare(Client.Connection connection) {
        return !lane.isMemory() || connection.used[lane.index()] * CONNECTION_PARTS < capacity;
    }

    void add(Claim claim, Claim.Wait wait) {
        Client.Connection connection = claim.call.connection;
        claim.wait = wait;
        waiting.computeIfAbsent(connection.client, client -> new LinkedHashMap<>())
                .computeIfAbsent(connection, first -> new LinkedHashSet<>()).add(claim);
        waitingCount++;
        connection.client.waitBegins(wait.sinceNanos());
    }

    /**
     * The claim whose turn it is; null if all must wait. Its client and its connection go to the end of the line.
     *
     * @param freed has just given something back
     */
    @Nullable
    Claim next(Client.Connection freed) {
        if (waitingCount == 0) {
            return null;
        }
        Client.Connection connection = isFull() ? null : nextBelowShare();
        if (connection == null && mayUseReserve(freed) && waits(freed.client)
                && connectionsOf(freed.client).containsKey(freed)) {
            connection = freed;
        }
        if (connection == null) {
            return null;
        }
        var connections = connectionsOf(connection.client);
        SequencedSet<Claim> claims = Objects.requireNonNull(connections.get(connection));
        waiting.putLast(connection.client, connections);
        connections.putLast(connection, claims);
        return claims.getFirst();
    }

    /* The loops are short: only a few can have their whole share while the lane is not full. */
    private Client.@Nullable Connection nextBelowShare() {
        for (Client client : waiting.keySet()) {
            if (isBelowShare(client)) {
                for (Client.Connection connection : connectionsOf(client).keySet()) {
                    if (isBelowShare(connection)) {
                        return connection;
                    }
                }
            }
        }
        return null;
    }

    /** Ends the wait of {@code claim}. */
    void remove(Claim claim, long nowNanos) {
        Client.Connection connection = claim.call.connection;
        var connections = connectionsOf(connection.client);
        Set<Claim> claims = Objects.requireNonNull(connections.get(connection));
        claims.remove(claim);
        if (claims.isEmpty()) {
            connections.remove(connection);
        }
        if (connections.isEmpty()) {
            waiting.remove(connection.client);
        }
        waitingCount--;
        waitedNanos += waitNanos(claim, nowNanos);
        connection.client.waitEnds(nowNanos);
        claim.wait = null;
    }

    /** The last claim of the client, and of its connection, with the most claims that wait. */
    Claim lastOfLongestLine() {
        var connections = Collections.max(waiting.values(), Comparator
                .comparingInt(client -> client.values().stream().mapToInt(Set::size).sum()));
        return Collections
                .max(connections.sequencedValues().reversed(), Comparator.comparingInt(Set::size))
                .getLast();
    }

    private SequencedMap<Client.Connection, SequencedSet<Claim>> connectionsOf(Client client) {
        return Objects.requireNonNull(waiting.get(client));
    }

    private static long waitNanos(Claim claim, long nowNanos) {
        return nowNanos - Objects.requireNonNull(claim.wait).sinceNanos();
    }

    private boolean waits(Client client) {
        return waiting.containsKey(client);
    }

    /** Whether another connection waits for memory that {@code holder} could free: of the lane, or of their client's share. */
    boolean blocksOthers(Client.Connection holder) {
        return waiting.keySet().stream()
                .filter(client -> client.equals(holder.client)
                        || (isFull() && isBelowShare(client)))
                .flatMap(client -> connectionsOf(client).keySet().stream())
                .anyMatch(other -> !other.equals(holder) && isBelowShare(other));
    }

    private boolean isFull() {
        return used >= capacity;
    }

    int waitingCount() {
        return waitingCount;
    }

    long used() {
        return used;
    }

    Load.OfLane load(Clients clients, long nowNanos) {
        long longestNanos = waiting.values().stream().flatMap(client -> client.values().stream())
                .mapToLong(claims -> waitNanos(claims.getFirst(), nowNanos)).max().orElse(0);
        Optional<ClientName> heaviest = clients.all().stream()
                .filter(client -> client.used[lane.index()] > 0)
                .max(Comparator.comparingLong(client -> client.used[lane.index()]))
                .map(client -> client.name);
        return new Load.OfLane(lane, used, capacity, waitingCount, longestNanos, waitedNanos,
                refusals, heaviest);
    }
}
