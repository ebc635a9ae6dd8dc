// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.MemoryStorage;
import io.jangada.raft.storage.SnapshotOutOfDateException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In asynchronous mode, a follower's log writer stores a snapshot while its slow state machine still has the addition of member 4. */
final class OvertakingSnapshotTest {
    private static final ConfState LATER = TestNode.voters(1, 2, 3, 5);

    private final MemoryStorage storage = MemoryStorage.withConfState(TestNode.voters(1, 2, 3));
    private final RawNode core = new RawNode(
            TestNode.plain(2, storage).asyncStorageWrites(true).build());
    private final Queue<StorageApply> applies = new ArrayDeque<>();

    @BeforeEach
    void overtake() throws SnapshotOutOfDateException {
        commitAddition(EntryId.ZERO, 4);
        install(50, LATER);
    }

    @Test
    void overtakenChangeLeavesTheSnapshotsVotersInForce() {
        assertThat(applyNext()).as("the membership at the change's own index")
                .isEqualTo(TestNode.voters(1, 2, 3, 4));

        assertThat(core.status().config().toConfState()).isEqualTo(LATER);
        assertThat(core.basicStatus().applied()).isEqualTo(50);
    }

    @Test
    void changeThatTwoSnapshotsOvertakeLeavesTheLastOneInForce() throws SnapshotOutOfDateException {
        install(60, TestNode.voters(2, 3, 5));

        assertThat(applyNext()).isEqualTo(TestNode.voters(1, 2, 3, 4));
        assertThat(core.status().config().toConfState()).isEqualTo(TestNode.voters(2, 3, 5));
    }

    @Test
    void changeAfterTheSnapshotWaitsForTheOvertakenOneAndComesIntoForce()
            throws SnapshotOutOfDateException {
        commitAddition(new EntryId(1, 50), 6);
        assertThat(applies).hasSize(1);

        applyNext();
        writeLog();
        applyNext();

        assertThat(core.status().config().toConfState()).isEqualTo(TestNode.voters(1, 2, 3, 5, 6));
    }

    private void commitAddition(EntryId previous, long member) throws SnapshotOutOfDateException {
        ConfChange add = TestNode.change(ConfChangeType.ADD_NODE, member);
        var entry = new Entry(1, previous.index() + 1, add.entryType(),
                ConfChangeCodec.encode(add));
        core.step(new Message.AppendRequest(1, 2, 1, previous, List.of(entry), entry.index()));
        writeLog();
    }

    private void install(long index, ConfState members) throws SnapshotOutOfDateException {
        core.step(new Message.InstallSnapshot(1, 2, 1,
                new Snapshot(new EntryId(1, index), members, Bytes.EMPTY)));
        writeLog();
    }

    private void writeLog() throws SnapshotOutOfDateException {
        while (core.hasReady()) {
            Ready ready = core.ready();
            if (!ready.snapshot().isEmpty()) {
                storage.applySnapshot(ready.snapshot());
            }
            storage.append(ready.entries());
            ready.storageAppend().flatMap(StorageAppend::done).ifPresent(core::step);
            ready.storageApply().ifPresent(applies::add);
        }
    }

    private ConfState applyNext() {
        StorageApply apply = applies.remove();
        Entry entry = apply.entries().getFirst();
        ConfState result = core
                .applyConfChange(ConfChangeCodec.decode(entry.type(), entry.data()).orElseThrow());
        core.step(apply.done());
        return result;
    }
}
