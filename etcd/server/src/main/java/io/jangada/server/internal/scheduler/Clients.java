// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.scheduler;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/** The clients with open calls or connections, and the last ones without. The scheduler's lock guards them. */
final class Clients {
    /** The number of clients whose counts outlast their connections. */
    static final int IDLE_MAX = 1_024;

    private final Map<ClientName, Client> all = new LinkedHashMap<>();
    private final LinkedHashSet<Client> idle = new LinkedHashSet<>();

    /** The calls of {@code name} on the connection {@code key}. The caller adds one. */
    Client.Connection connection(ClientName name, Object key) {
        Client client = all.computeIfAbsent(name, Client::new);
        Client.Connection connection = client.connections.get(key);
        if (connection == null) {
            idle.remove(client);
            connection = new Client.Connection(client, key);
            client.connections.put(key, connection);
        }
        return connection;
    }

    void remove(Call call) {
        Client.Connection connection = call.connection;
        Client client = connection.client;
        connection.calls.remove(call);
        if (connection.calls.isEmpty()) {
            client.connections.remove(connection.key);
        }
        if (client.connections.isEmpty() && idle.add(client) && idle.size() > IDLE_MAX) {
            all.remove(idle.removeFirst().name);
        }
    }

    /** The oldest first. */
    Collection<Client> all() {
        return all.values();
    }
}
