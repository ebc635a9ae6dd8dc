// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower accepts snapshots, but cannot restore them for a long time. */
class WaitingSnapshotsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void followerKeepsEverySnapshotThatItHasAccepted(boolean diskHangs) throws IOException {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(2).catchUpEntries(0));
        long slow = cluster.awaitLeader() % 3 + 1;
        cluster.loops.runFor(Duration.ofSeconds(1));
        cluster.stalls.stallApplies(slow, !diskHangs);
        if (diskHangs) {
            cluster.stalls.stallLog(slow);
        }
        for (int round = 0; round < 12; round++) {
            cluster.hub.isolate(slow);
            long next = 6 - slow - cluster.awaitLeader();
            cluster.succeed(cluster.node(next).transferLeadership(next));
            for (int i = 0; i < 4; i++) {
                cluster.write(next, "line");
            }
            cluster.result(cluster.node(next).takeSnapshot());
            cluster.hub.heal();
            cluster.loops.runFor(Duration.ofSeconds(3));
        }

        cluster.stalls.stallApplies(slow, false);
        cluster.stalls.resumeLog(slow);
        cluster.loops.runFor(Cluster.LONG);

        assertThat(cluster.node(slow).status().stopped()).isFalse();
        assertThat(cluster.journal(slow).lines()).hasSize(48);
    }
}
