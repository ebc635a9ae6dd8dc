// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster checks a {@link DirectoryState} like any other. */
class DirectoryClusterTest {
    static class Sum implements DirectoryState<Long> {
        long sum;

        @Override
        public Long apply(Bytes command) {
            return ++sum;
        }

        @Override
        public void save(Path directory) throws IOException {
            Files.writeString(directory.resolve("sum"), Long.toString(sum));
        }

        @Override
        public void load(Path directory) throws IOException {
            Path file = directory.resolve("sum");
            sum = Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
        }
    }

    @Tag("slow")
    @Test
    void savesAreOnTheVirtualDisks() {
        try (RaftCluster<Long, Sum> sums = RaftCluster.start(3, 1, Sum::new,
                DirectoryStateMachine::new, group -> group.snapshotCount(2).catchUpEntries(0))) {
            for (int round = 0; round < 6; round++) {
                long crashed = sums.leader();
                var _ = sums.node(crashed).takeSnapshot();
                sums.runFor(Duration.ofMillis(round));
                sums.crash(crashed);
                assertThat(sums.propose(Bytes.EMPTY)).isInstanceOf(ProposalResult.Applied.class);
                sums.runFor(Duration.ofSeconds(5));
                sums.restart(crashed);
                sums.runFor(Duration.ofSeconds(5));
                assertThat(sums.state(crashed).sum).isEqualTo(round + 1L);
            }
            sums.fillDisk(1);
            assertThatThrownBy(() -> sums.await(sums.node(1).takeSnapshot()))
                    .hasRootCauseInstanceOf(DiskFullException.class);
            sums.freeDisk(1);
            sums.await(sums.node(1).takeSnapshot());
        }
    }

    @Test
    void aLoadThatKeepsOldDataFailsTheTest() {
        Sum lasting = new Sum() {
            @Override
            public void load(Path directory) {}
        };
        try (RaftCluster<Long, Sum> sums = RaftCluster.start(1, 1, () -> lasting,
                DirectoryStateMachine::new)) {
            sums.propose(Bytes.EMPTY);
            sums.crash(1);
            sums.restart(1);
            assertThatThrownBy(() -> sums.runFor(Duration.ofSeconds(5)))
                    .hasMessageContaining("differs");
        }
    }
}
