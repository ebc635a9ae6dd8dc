// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A persistent state has no use for the snapshot file that it once received. So a bad sector there must not prevent a disaster recovery. */
class UnreadableSnapshotTest {
    private static final Path SNAPSHOTS = Path.of("/member/snap");

    private final Journal state = new Journal().keepState();
    private final Cluster cluster = Cluster.of(3,
            options -> options.snapshotCount(5).catchUpEntries(1));
    private final long leader = cluster.awaitLeader();
    private final long survivor = leader % 3 + 1;

    UnreadableSnapshotTest() throws IOException {
        cluster.crash(survivor);
        cluster.loops.runFor(Duration.ofSeconds(3));
        for (int i = 0; i < 20; i++) {
            cluster.write(leader, "line");
        }
        cluster.start(survivor, GroupStart.NEW, state);
        cluster.await(() -> state.lines().size() == 20, "a snapshot");
        List.of(1L, 2L, 3L).forEach(cluster::crash);
        MemoryDisk disk = cluster.disk(survivor);
        disk.breakSector(SNAPSHOTS.resolve(disk.list(SNAPSHOTS).stream()
                .filter(name -> name.endsWith(".snap")).findAny().orElseThrow()), 0);
    }

    @Test
    void theSurvivorCanForceANewCluster() throws IOException {
        StoppedHost host = new StoppedHost(cluster.disk(survivor), new WalIdentity(7, survivor),
                Path.of("/member/wal"), SNAPSHOTS);

        assertThat(host.makeSoleVoter(WalConfig.DEFAULT, 1, state, () -> {})).isZero();

        assertServesAlone();
    }

    @Test
    void theSurvivorCanRecoverInPlace() throws IOException {
        Cluster.Running running = cluster.start(survivor, GroupStart.NEW, state);
        RecoveryPlan plan = cluster.result(running.node().planRecovery());
        cluster.result(running.host().stop(1));

        running.host().recover(plan);
        cluster.crash(survivor);

        assertServesAlone();
    }

    private void assertServesAlone() throws IOException {
        cluster.start(survivor, GroupStart.NEW, state);
        cluster.write(cluster.awaitLeader(), "alone");
        assertThat(state.lines()).hasSize(21);
    }
}
