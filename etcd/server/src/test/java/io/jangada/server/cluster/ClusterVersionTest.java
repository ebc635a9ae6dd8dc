// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.VirtualPair;
import java.time.Duration;
import java.util.function.LongToIntFunction;
import org.junit.jupiter.api.Test;

/** Tests two members in virtual time, one of which may run an earlier version. */
class ClusterVersionTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private final VirtualPair pair;

    ClusterVersionTest() throws Exception {
        pair = new VirtualPair();
    }

    private void look(LongToIntFunction versionOf) {
        new ClusterVersion(pair.follower(), () -> 1, versionOf).start();
    }

    @Test
    void newerMemberReplacesALeaderOfAnEarlierVersion() {
        look(member -> 1);
        assertThat(pair.loops().runUntil(() -> pair.follower().status().isLeader(), LONG)).isTrue();
    }

    @Test
    void leaderOfTheSameOrAnUnknownVersionStays() {
        look(member -> 2);
        look(member -> 0);
        pair.loops().runFor(LONG);
        assertThat(pair.leader().status().isLeader()).isTrue();
    }
}
