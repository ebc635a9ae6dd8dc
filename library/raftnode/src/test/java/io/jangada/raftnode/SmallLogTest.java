// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limit for the log in memory also holds if it is too small for packed entries. */
final class SmallLogTest {
    private static final String LINE = "x".repeat(5_000);
    private static final int LINES = 120;

    @ParameterizedTest
    @ValueSource(longs = {1, 20_000, 400_000})
    void aSlowStateMachineKeepsNoMoreThanTheLimit(long bytesMax) throws IOException {
        Cluster cluster = new Cluster(3,
                group -> group.limits(Cluster.LIMITS.withLogBytesMax(bytesMax)));
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;
        List<Long> bytes = new ArrayList<>();
        cluster.journal(follower).whenNextApplied(() -> {
            for (int i = 0; i < LINES; i++) {
                cluster.write(leader, i + LINE);
                bytes.add(cluster.logBytes(follower));
            }
        });

        cluster.write(leader, "first");

        cluster.await(() -> cluster.journal(follower).lines().size() > LINES, "all are applied");
        assertThat(cluster.journal(follower).lines()).isEqualTo(cluster.journal(leader).lines());
        // The follower does not know yet that the newest entries are committed.
        assertThat(bytes).hasSize(LINES).allMatch(held -> held <= bytesMax + 3L * LINE.length());
    }
}
