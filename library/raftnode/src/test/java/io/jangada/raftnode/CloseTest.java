// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The state in which a host leaves its directory. */
class CloseTest {
    @Test
    void aHostWritesItsLastFileBeforeItIsClosed() throws IOException {
        Cluster cluster = new Cluster(1, builder -> builder);
        RaftHost host = cluster.open(1);
        cluster.stalls.backgroundBeginsAfter(Duration.ofSeconds(3));
        cluster.startGroup(host, 1, GroupStart.NEW, new Journal());
        cluster.stalls.backgroundBeginsAfter(Duration.ZERO);

        cluster.result(host.closeAsync());

        assertThat(cluster.disk(1).exists(Path.of("/member/peers/host.peers"))).isTrue();
    }
}
