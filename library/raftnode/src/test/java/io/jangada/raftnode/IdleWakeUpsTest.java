// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** At how many moments an idle host with one group runs anything, in virtual time. */
class IdleWakeUpsTest {
    private long lateNanos;
    private final VirtualEventLoops loops = new VirtualEventLoops(() -> lateNanos);
    private RaftHost host;

    @BeforeEach
    void start() throws IOException {
        host = RaftHost.builder(7, 1, Path.of("/member")).disk(new MemoryDisk())
                .wal(new WalConfig(1 << 20, 1 << 14, 1 << 18))
                .network(new LoopbackHub().join(1, Runnable::run)).loops(loops)
                .random(new SplittableRandom(1)).open();
        loops.runFor(Duration.ofMillis(37));
        RaftNode<Boolean> node = host.start(
                GroupConfig.builder(1, GroupStart.NEW, List.of(new Member(1, List.of())))
                        .limits(Cluster.LIMITS).build(),
                new MemoryStateMachine<>(new GarbageTest.NoState()));
        loops.runFor(Duration.ofSeconds(10));
        assertThat(node.status().isLeader()).isTrue();
    }

    @AfterEach
    void stop() {
        assertThat(loops.runUntil(host.closeAsync()::isDone, Duration.ofSeconds(30))).isTrue();
    }

    @Test
    void allTimersShareTheWakeUpsOfTheTicks() {
        assertThat(wakeUpsInTenSeconds()).isEqualTo(100);
    }

    @Test
    void timersMeetAgainAfterTheyWereLate() {
        lateNanos = Duration.ofMillis(237).toNanos();
        loops.runFor(Duration.ofSeconds(1));
        lateNanos = 0;
        loops.runFor(Duration.ofSeconds(10));

        assertThat(wakeUpsInTenSeconds()).isEqualTo(100);
    }

    @Test
    void messagesOfIdlePeersDoNotWakeTheNodeLoop() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.loops.runFor(Cluster.LONG);

        for (long member : List.of(leader, leader % 3 + 1)) {
            long before = cluster.stalls.wakeUpCount(member);
            cluster.loops.runFor(Duration.ofSeconds(10));
            assertThat(cluster.stalls.wakeUpCount(member)).isEqualTo(before);
        }
    }

    private int wakeUpsInTenSeconds() {
        long endNanos = loops.clock().nanos() + Duration.ofSeconds(10).toNanos();
        Set<Long> moments = new HashSet<>();
        while (loops.runNext() && loops.clock().nanos() <= endNanos) {
            moments.add(loops.clock().nanos());
        }
        return moments.size();
    }
}
