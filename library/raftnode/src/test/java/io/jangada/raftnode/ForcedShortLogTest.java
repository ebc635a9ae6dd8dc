// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Forces a new cluster on a member whose log is an older copy, and so ends before its state. In virtual time. */
@Tag("slow")
class ForcedShortLogTest {
    private static final Path SNAPSHOTS = Path.of("/member/snap");
    private static final WalIdentity OWNER = new WalIdentity(7, 3);

    private final Journal state = new Journal().keepState();
    private final Cluster cluster = Cluster.of(3);

    ForcedShortLogTest() throws IOException {}

    @Test
    void logIsSetAsideBeforeItIsReplaced() throws IOException {
        cluster.crash(3);
        cluster.start(3, GroupStart.NEW, state);
        write("first");
        long lastIndex = cluster.node(3).status().last().index();
        MemoryDisk copy = cluster.disk(3).afterCrash();
        write("second");
        cluster.crash(3);
        cluster.disks.put(3L, copy);
        cluster.crash(2);
        cluster.start(3, GroupStart.NEW, state);
        cluster.loops.runFor(Duration.ofSeconds(5));
        List.of(1L, 3L).forEach(cluster::crash);

        new StoppedHost(copy, OWNER, Path.of("/member/wal"), SNAPSHOTS)
                .makeSoleVoter(WalConfig.DEFAULT, 1, state, () -> {});

        Path kept = SetAside.in(copy, SNAPSHOTS).list().getFirst().path().resolve("wal");
        assertThat(Wal.readLazily(copy, kept, WalConfig.DEFAULT, OWNER, 1).lastIndex())
                .isEqualTo(lastIndex);
        cluster.start(3, GroupStart.NEW, state);
        write("alone");
        assertThat(state.lines()).containsExactly("first", "second", "alone");
    }

    private void write(String line) {
        cluster.loops.runFor(Duration.ofSeconds(5));
        cluster.write(cluster.awaitLeader(), line);
        cluster.loops.runFor(Duration.ofSeconds(2));
    }
}
