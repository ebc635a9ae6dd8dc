// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import com.google.gson.Gson;
import io.jangada.server.internal.scheduler.Load;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The heaviest clients of one member. Only administrators may see it. The components are the fields of {@code jangada top -w json}. Immutable.
 *
 * @param windowMillis the time that the sums cover; positive
 * @param clientCount all clients that are connected, or were active in that time
 * @param clients the heaviest first
 */
public record TopClients(long windowMillis, int clientCount, List<Row> clients) {

    /** The response stays small with so many, and therefore never competes with large ones. */
    static final int ROWS_MAX = 20;

    /**
     * One client. {@code connections}, {@code heldBytes} and {@code waiting} are its present state; the other figures are sums.
     *
     * @param kind {@code user}, {@code certificate} or {@code address}
     * @param name escaped and cut
     */
    public record Row(String kind, String name, int connections, long requests, long receivedBytes,
            long sentBytes, long heldBytes, int waiting, long waitedMillis, long refusals) {

        static Row of(Load.OfClient client) {
            return new Row(LoadNames.kind(client.name()), LoadNames.text(client.name()),
                    client.connections(),
                    client.requests(), client.receivedBytes(), client.sentBytes(),
                    client.heldBytes(),
                    client.waiting(), TimeUnit.NANOSECONDS.toMillis(client.waitedNanos()),
                    client.refusals());
        }
    }

    /** Copies the list. */
    public TopClients {
        clients = List.copyOf(clients);
    }

    /** Reads {@link #json}, and ignores the further fields of a newer member. */
    public static TopClients parse(String json) {
        return new Gson().fromJson(json, TopClients.class);
    }

    /** An object with a field for each component. */
    public String json() {
        return new Gson().toJson(this);
    }
}
