// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ClusterEventsTest {
    @Test
    void onlyRecentEventsAreKept() {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
        ClusterEvents events = new ClusterEvents(now::get);
        events.leaderChanged(0xab, 1);
        now.set(now.get().plus(Duration.ofHours(1)).plusMillis(1));
        assertThat(events.json()).isEmpty();
        for (int term = 2; term < 2 + 2 * ClusterEvents.KEPT_MAX; term++) {
            events.leaderChanged(0xab, term);
        }
        assertThat(events.json()).hasSize(ClusterEvents.KEPT_MAX);
        assertThat(events.json().get(0).getAsJsonObject().get("term").getAsLong())
                .isEqualTo(1 + 2 * ClusterEvents.KEPT_MAX);
    }
}
