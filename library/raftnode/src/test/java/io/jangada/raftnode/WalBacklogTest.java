// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.storage.WalClient;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Instruments;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Many jobs wait for the log's loop, as on a host with many groups after a slow force. */
class WalBacklogTest {
    private static final int JOBS = 5_000;

    @Test
    void forceCoversAllWaitingJobs() throws IOException {
        VirtualEventLoops loops = new VirtualEventLoops();
        Wal wal = Wal.open(new MemoryDisk(), Path.of("/wal"),
                new WalConfig(1 << 20, 1 << 12, 1 << 19), new WalIdentity(7, 1), Runnable::run)
                .wal();
        WalWriter writer = new WalWriter(wal, loops.loop("wal", thrown -> {
            throw new AssertionError(thrown);
        }), new Instruments(RaftMetrics.NONE, loops.clock()), Long.MAX_VALUE, group -> {});
        HardState state = new HardState(1, 0, 0);
        for (int i = 1; i < JOBS; i++) {
            writer.submitCommit(new Group(1), state);
        }
        writer.submitCommit(new Group(2), state);

        writer.forceCommits();
        loops.runFor(Duration.ofSeconds(1));

        assertThat(writer.stored(2).hardState()).isEqualTo(state);
    }

    private record Group(long group) implements WalClient {
        @Override
        public void buffered(StorageAppend append) {}

        @Override
        public void written(List<StorageAppend> appends) {}

        @Override
        public void diskFull(boolean full) {}

        @Override
        public void holdsLog(long index) {}

        @Override
        public void unreadable() {}

        @Override
        public void failed(Exception failure) {
            throw new AssertionError(failure);
        }
    }
}
