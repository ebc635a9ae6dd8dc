// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills members with SIGKILL while clients write. Every acknowledged write must exist afterwards, on every member. The property
 * {@code jangada.kills} sets the number of rounds.
 */
@Tag("thorough")
@Tag("gate")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KillsIT {
    /** The number of kills in the thorough tests. */
    private static final int KILLS = Integer.getInteger("jangada.kills", 2);

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Set in start().
    private Cluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        cluster = new Cluster(3, folder, "--snapshot-count", "2000").start();
    }

    @Test
    void leadersKilledOneAfterTheOtherLoseNothing() throws Exception {
        var electionMillis = new ArrayList<Long>();
        try (var writers = new Writers(cluster.members(), 8)) {
            for (int i = 0; i < KILLS; i++) {
                writers.awaitMore(500);
                MemberProcess leader = cluster.awaitLeader();
                leader.kill();
                long killed = System.nanoTime();
                cluster.awaitLeader();
                electionMillis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
                writers.awaitMore(200);
                leader.start();
                cluster.awaitLeaderEverywhere();
            }
            writers.awaitMore(200);
            writers.stop();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
            System.out.printf("kills=%d acknowledged=%d failed=%d electionMillis=%s%n", KILLS,
                    writers.acknowledged().size(), writers.failureCount(), electionMillis);
        }
    }

    @Test
    void allKilledAtOnceLoseNothing() throws Exception {
        int kills = Math.max(1, KILLS / 2);
        try (var writers = new Writers(cluster.members(), 8)) {
            for (int i = 0; i < kills; i++) {
                writers.awaitMore(500);
                killAll(cluster.members());
                cluster.start();
            }
            writers.awaitMore(200);
            writers.stop();
            assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
            System.out.printf("killsOfAll=%d acknowledged=%d failed=%d%n", kills,
                    writers.acknowledged().size(),
                    writers.failureCount());
        }
    }

    private static void killAll(List<MemberProcess> members)
            throws IOException, InterruptedException {
        for (MemberProcess member : members) {
            member.signal("STOP"); // Stops all members first, so that none runs while the others are killed.
        }
        for (MemberProcess member : members) {
            member.kill();
        }
    }
}
