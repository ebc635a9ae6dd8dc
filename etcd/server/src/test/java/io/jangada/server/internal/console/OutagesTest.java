// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.PeerStats;
import io.jangada.network.PeerStats.Traffic;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutagesTest {
    private static final long PEER = 7;

    private long nowMillis;
    private final Outages outages = new Outages(() -> Instant.ofEpochMilli(nowMillis));

    @Test
    void anOutageKeepsItsStartUntilThePeerReconnects() {
        assertThat(sample(Optional.empty(), 0)).isEqualTo("{'since':1,'orEarlier':true}");
        assertThat(sample(Optional.of(Instant.EPOCH), 1)).isEmpty();
        assertThat(sample(Optional.empty(), 1)).isEqualTo("{'since':3,'orEarlier':false}");
        assertThat(sample(Optional.empty(), 1)).isEqualTo("{'since':3,'orEarlier':false}");
        assertThat(sample(Optional.empty(), 2)).isEqualTo("{'since':5,'orEarlier':false}");
        nowMillis += 10;
        assertThat(outages.hasLasted(PEER, 10)).isTrue();
        assertThat(outages.hasLasted(PEER, 11)).isFalse();
    }

    @Test
    void aRemovedPeerIsForgotten() {
        assertThat(sample(Optional.empty(), 1)).isNotEmpty();

        outages.sample(List.of());

        assertThat(outages.json(PEER)).isEmpty();
    }

    private String sample(Optional<Instant> connectedSince, long connects) {
        nowMillis++;
        outages.sample(
                List.of(new PeerStats(PEER, new PeerStats.Connection(connectedSince, connects, ""),
                        Traffic.NONE, Traffic.NONE, Traffic.NONE, Traffic.NONE, Traffic.NONE)));
        return outages.json(PEER).map(json -> json.toString().replace('"', '\'')).orElse("");
    }
}
