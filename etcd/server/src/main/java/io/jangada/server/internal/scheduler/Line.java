// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Claims that wait. Clients take turns, and so do the connections of each client. The scheduler's lock guards the line. */
final class Line {
    private static final Comparator<Claim> OLDEST_FIRST = Comparator
            .comparingLong(claim -> claim.place);

    /** The next client comes first, and so do its next connection and that connection's oldest claim. */
    private final SequencedMap<Client, SequencedMap<Client.Connection, NavigableSet<Claim>>> waiting = new LinkedHashMap<>();
    private long addedCount;

    void add(Claim claim) {
        claim.place = addedCount++;
        Client.Connection connection = claim.call.connection;
        waiting.computeIfAbsent(connection.client, _ -> new LinkedHashMap<>())
                .computeIfAbsent(connection, _ -> new TreeSet<>(OLDEST_FIRST)).add(claim);
    }

    void remove(Claim claim) {
        Client.Connection connection = claim.call.connection;
        var connections = requireNonNull(waiting.get(connection.client));
        Set<Claim> claims = requireNonNull(connections.get(connection));
        claims.remove(claim);
        if (claims.isEmpty()) {
            connections.remove(connection);
        }
        if (connections.isEmpty()) {
            waiting.remove(connection.client);
        }
    }

    /** The first connection that passes both tests; null if none does. */
    Client.@Nullable Connection first(Predicate<Client> clientTest,
            Predicate<Client.Connection> connectionTest) {
        for (var client : waiting.entrySet()) {
            if (clientTest.test(client.getKey())) {
                for (Client.Connection connection : client.getValue().keySet()) {
                    if (connectionTest.test(connection)) {
                        return connection;
                    }
                }
            }
        }
        return null;
    }

    boolean contains(Client.Connection connection) {
        var connections = waiting.get(connection.client);
        return connections != null && connections.containsKey(connection);
    }

    /** Moves {@code connection} and its client to the end of the line, and returns its oldest claim. */
    Claim rotate(Client.Connection connection) {
        var connections = requireNonNull(waiting.get(connection.client));
        NavigableSet<Claim> claims = requireNonNull(connections.get(connection));
        waiting.putLast(connection.client, connections);
        connections.putLast(connection, claims);
        return claims.first();
    }

    /** The last claim of the client, and of its connection, with the most claims. */
    Claim lastOfLongest() {
        var connections = Collections.max(waiting.values(), Comparator
                .comparingInt(client -> client.values().stream().mapToInt(Set::size).sum()));
        return Collections
                .max(connections.sequencedValues().reversed(), Comparator.comparingInt(Set::size))
                .last();
    }

    /** The oldest claim of each connection. */
    Stream<Claim> oldest() {
        return waiting.values().stream().flatMap(client -> client.values().stream())
                .map(NavigableSet::first);
    }
}
