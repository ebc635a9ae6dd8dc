// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.storage.WalClient;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Instruments;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The writer of a host's log, without a core. */
class WalWriterTest {
    private static final int JOBS = 5_000;
    private static final int SEGMENT_BYTES = 1 << 20;

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final MemoryDisk disk = new MemoryDisk();
    private final Wal wal;
    private final WalWriter writer;

    WalWriterTest() throws IOException {
        disk.capacityBytes(2L * SEGMENT_BYTES - 1);
        wal = Wal.open(disk, Path.of("/wal"), new WalConfig(SEGMENT_BYTES, 1 << 12, 1 << 19),
                new WalIdentity(7, 1), Runnable::run).wal();
        writer = new WalWriter(wal, loops.loop("wal", thrown -> {
            throw new AssertionError(thrown);
        }), new Instruments(RaftMetrics.NONE, loops.clock()), Long.MAX_VALUE);
    }

    /** So many jobs wait on a host with many groups after a slow force. */
    @Test
    void forceCoversAllWaitingJobs() {
        HardState state = new HardState(1, 0, 0);
        for (int i = 1; i < JOBS; i++) {
            writer.submitCommit(new Group(1), state);
        }
        writer.submitCommit(new Group(2), state);

        writer.forceCommits();
        loops.runFor(Duration.ofSeconds(1));

        assertThat(writer.stored(2).hardState()).isEqualTo(state);
    }

    /** Seed 2262052145: a full member gets no entries, so no write makes it check its room. */
    @Test
    void writerFindsRoomThatReturnsInTwoSteps() throws IOException {
        for (long index = 1; !wal.isLow(); index++) {
            wal.append(1, new HardState(1, 0, 0),
                    List.of(new Entry(1, index, EntryType.NORMAL, Bytes.wrap(new byte[3_000]))));
            wal.force();
        }
        Group group = new Group(1);
        disk.faults((call, _) -> call == DiskCall.WRITE
                ? Optional.of(new DiskFault(DiskError.ENOSPC, DiskFault.Done.NOTHING))
                : Optional.empty());
        writer.submitCommit(group, new HardState(1, 0, 1));
        writer.forceCommits();
        loops.runFor(Duration.ofSeconds(3));
        disk.faults(DiskFaults.NONE);
        loops.runFor(Duration.ofSeconds(3));
        assertThat(writer.stored(1).hardState().commit()).isOne();
        assertThat(group.isFull()).isTrue();

        disk.capacityBytes(Long.MAX_VALUE);
        loops.runFor(Duration.ofSeconds(3));

        assertThat(group.isFull()).isFalse();
    }

    private record Group(long group, AtomicBoolean isFull) implements WalClient {
        Group(long group) {
            this(group, new AtomicBoolean());
        }

        @Override
        public void buffered(StorageAppend append) {}

        @Override
        public void written(List<StorageAppend> appends) {}

        @Override
        public void diskFull(boolean full) {
            isFull.set(full);
        }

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
