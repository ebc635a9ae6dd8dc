// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.CompactedException;
import io.jangada.raft.storage.MemoryStorage;
import io.jangada.raft.storage.SnapshotTemporarilyUnavailableException;
import io.jangada.raft.storage.Storage;
import io.jangada.raft.storage.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The core goes on while its storage cannot give it some entries. */
final class UnreadableEntriesTest {
    private final MemoryStorage storage = MemoryStorage
            .withConfState(TestNode.members(List.of(1L, 3L), List.of(2L)));
    private boolean isLoaded = true;
    private final RawNode node = new RawNode(RaftConfig
            .builder(1, new SlowStorage(storage, () -> isLoaded), new Random(1)).preVote(false)
            .build());

    /** Has its first entry only on the disk, unless that {@code isLoaded}. */
    private record SlowStorage(MemoryStorage log, BooleanSupplier isLoaded) implements Storage {
        @Override
        public boolean maybeLoad(long index) {
            return index > 1 || isLoaded.getAsBoolean();
        }

        @Override
        public InitialState initialState() {
            return log.initialState();
        }

        @Override
        public List<Entry> entries(long from, long to, long bytesMax) throws CompactedException {
            return log.entries(from, to, bytesMax);
        }

        @Override
        public long term(long index) throws CompactedException, UnavailableException {
            return log.term(index);
        }

        @Override
        public long lastIndex() {
            return log.lastIndex();
        }

        @Override
        public long firstIndex() {
            return log.firstIndex();
        }

        @Override
        public Snapshot snapshot() throws SnapshotTemporarilyUnavailableException {
            return log.snapshot();
        }
    }

    /** Handles all Readys, and returns their appends to the learner. */
    private List<Message.AppendRequest> appendsToLearner() {
        List<Message.AppendRequest> appends = new ArrayList<>();
        while (node.hasReady()) {
            Ready ready = node.ready();
            storage.append(ready.entries());
            for (Message message : ready.messages()) {
                if (message instanceof Message.AppendRequest append && append.to() == 2) {
                    appends.add(append);
                }
            }
            node.advance();
        }
        return appends;
    }

    /**
     * A learner lacks an entry that the leader must first read from its disk. Meanwhile the voters commit many writes. An empty append for
     * each would tell the learner nothing, and after a lost message it would refuse them all.
     */
    @Test
    void aLaggingPeerGetsOneEmptyAppendForEachHeartbeatUntilItsEntriesAreLoaded() {
        node.campaign();
        appendsToLearner();
        node.step(new Message.VoteResponse(3, 1, 1, true));
        appendsToLearner();
        node.step(new Message.AppendResponse(3, 1, 1, 1));
        appendsToLearner();
        isLoaded = false;
        node.step(new Message.AppendResponse(2, 1, 1, 0));
        appendsToLearner();

        for (long index = 2; index <= 10; index++) {
            node.propose(List.of(Bytes.utf8("x")));
            assertThat(appendsToLearner()).isEmpty();
            node.step(new Message.AppendResponse(3, 1, 1, index));
            assertThat(appendsToLearner()).isEmpty();
        }
        assertThat(node.basicStatus().hardState().commit()).isEqualTo(10);

        node.step(new Message.HeartbeatResponse(2, 1, 1, 0));
        assertThat(appendsToLearner()).singleElement()
                .satisfies(append -> assertThat(append.entries()).isEmpty());
        isLoaded = true;
        node.entriesLoaded();
        assertThat(appendsToLearner()).singleElement()
                .satisfies(append -> assertThat(append.entries()).hasSize(10));
    }

    /** A Node handles ticks and messages before a queued advance. */
    @Test
    void aCampaignWaitsForTheAdvanceAfterACompaction() throws CompactedException {
        node.step(new Message.AppendRequest(3, 1, 1, EntryId.ZERO, TestNode.entries(1, 1), 1));
        storage.append(node.ready().entries());
        storage.compact(1);

        node.campaign();
        assertThat(node.basicStatus().softState().role()).isEqualTo(RoleName.FOLLOWER);

        node.advance();
        node.campaign();
        assertThat(node.basicStatus().softState().role()).isEqualTo(RoleName.CANDIDATE);
    }
}
