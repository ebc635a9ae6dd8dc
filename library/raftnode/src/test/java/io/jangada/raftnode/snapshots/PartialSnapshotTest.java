// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.SnapshotOffer;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PartialSnapshotTest {
    private static final Path DIRECTORY = Path.of("/member/snap");
    private static final WalIdentity IDENTITY = new WalIdentity(7, 1);
    private static final EntryId ID = new EntryId(2, 10);

    private final MemoryDisk disk = new MemoryDisk();
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final EventLoop loop = loops.loop("node", thrown -> {
        throw new AssertionError(thrown);
    });
    private SnapshotStore store;
    private PartialSnapshot partial;

    @BeforeEach
    void open() throws IOException {
        store = SnapshotStore.open(disk, DIRECTORY, IDENTITY, 1);
        partial = new PartialSnapshot(loop, loops.background());
    }

    @Test
    void theSameContentGoesOn() throws IOException {
        Receiver begun = begun();
        partial.keep(offer(ID, 100, 5), begun);

        assertThat(partial.take(offer(ID, 100, 5))).isSameAs(begun);
        assertThat(partial.take(offer(ID, 100, 5))).as("taken once").isNull();
        begun.write(ByteBuffer.allocate(10));
    }

    @Test
    void anotherContentBeginsAnewAndTheOldIsDeleted() throws IOException {
        for (SnapshotOffer other : List.of(offer(new EntryId(2, 11), 100, 5), offer(ID, 101, 5),
                offer(ID, 100, 6))) {
            partial.keep(offer(ID, 100, 5), begun());

            assertThat(partial.take(other)).isNull();
            assertThat(disk.list(DIRECTORY)).isEmpty();
        }
    }

    @Test
    void onlyOneIsKept() throws IOException {
        partial.keep(offer(ID, 100, 5), begun());
        Receiver newer = begun();
        partial.keep(offer(ID, 100, 6), newer);

        assertThat(disk.list(DIRECTORY)).hasSize(1);
        assertThat(partial.take(offer(ID, 100, 6))).isSameAs(newer);
    }

    @Test
    void afterAWhileItIsDeleted() throws IOException {
        partial.keep(offer(ID, 100, 5), begun());
        loops.runFor(PartialSnapshot.KEEP.minus(Duration.ofSeconds(1)));
        assertThat(disk.list(DIRECTORY)).hasSize(1);

        loops.runFor(Duration.ofSeconds(2));
        assertThat(disk.list(DIRECTORY)).isEmpty();
        assertThat(partial.take(offer(ID, 100, 5))).isNull();
    }

    @Test
    void resumedSnapshotDoesNotExpire() throws IOException {
        partial.keep(offer(ID, 100, 5), begun());
        Receiver going = partial.take(offer(ID, 100, 5));
        loops.runFor(PartialSnapshot.KEEP.multipliedBy(2));

        assertThat(going).isNotNull();
        assertThat(disk.list(DIRECTORY)).hasSize(1);
    }

    private Receiver begun() throws IOException {
        Receiver receiver = new StreamReceiver(store, store.receive(1, ID));
        receiver.write(ByteBuffer.allocate(10));
        return receiver;
    }

    private static SnapshotOffer offer(EntryId id, long totalBytes, long contentId) {
        return new SnapshotOffer(new Message.InstallSnapshot(2, 1, 5, new Snapshot(id,
                ConfState.ofVoters(List.of(1L, 2L)), Bytes.EMPTY)), totalBytes, contentId);
    }
}
