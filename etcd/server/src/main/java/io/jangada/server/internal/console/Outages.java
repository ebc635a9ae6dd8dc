// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonObject;
import io.jangada.network.PeerStats;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records when this member lost its connection to each peer, so that a page opened later can show the time. Thread-safe: the server loop
 * samples the connections, and publishes the result.
 */
final class Outages {
    private final InstantSource clock;
    /** Written by the server loop, read by any thread. */
    private volatile Map<Long, Outage> byPeer = Map.of();

    /** {@code connects} counts the earlier connections, so it reveals a reconnect between two samples. */
    private record Outage(long sinceMillis, long connects) {}

    Outages(InstantSource clock) {
        this.clock = clock;
    }

    void sample(List<PeerStats> peers) {
        Map<Long, Outage> current = new HashMap<>();
        for (PeerStats peer : peers) {
            if (!peer.isConnected()) {
                long connects = peer.connection().connects();
                Outage known = byPeer.get(peer.id());
                boolean continues = known != null && known.connects() == connects;
                current.put(peer.id(), continues ? known : new Outage(clock.millis(), connects));
            }
        }
        byPeer = Map.copyOf(current);
    }

    /** Whether {@code peer} has been disconnected for at least {@code millis}. */
    boolean hasLasted(long peer, long millis) {
        Outage outage = byPeer.get(peer);
        return outage != null && clock.millis() - outage.sinceMillis() >= millis;
    }

    /** The current outage of {@code peer}. If this member has never reached the peer, the outage may have started earlier. */
    Optional<JsonObject> json(long peer) {
        return Optional.ofNullable(byPeer.get(peer)).map(outage -> {
            JsonObject json = new JsonObject();
            json.addProperty("since", outage.sinceMillis());
            json.addProperty("orEarlier", outage.connects() == 0);
            return json;
        });
    }
}
