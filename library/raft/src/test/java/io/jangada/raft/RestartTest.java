// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.InvariantViolation;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.MemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A core starts from storage that an earlier run has left. */
final class RestartTest {
    private final MemoryStorage storage = MemoryStorage.withConfState(TestNode.voters(1, 2, 3));

    @Test
    void appliedEntriesAreCommittedEvenIfTheirCommitIndexWasNotSaved() {
        storage.append(TestNode.entries(1, 1, 1, 1));
        storage.setHardState(new HardState(1, 1, 1));

        var core = new RawNode(TestNode.plain(2, storage).appliedIndex(2).build());

        Ready ready = core.ready();
        assertThat(ready.committedEntries()).isEmpty();
        assertThat(ready.hardState()).as("a snapshot at index 2 needs this commit index")
                .isEqualTo(new HardState(1, 1, 2));
    }

    @Test
    void logMayBeCompactedBeyondTheSavedCommitIndex() throws Exception {
        storage.applySnapshot(
                new Snapshot(new EntryId(1, 2), TestNode.voters(1, 2, 3), Bytes.EMPTY));
        storage.setHardState(new HardState(1, 1, 1));

        var core = new RawNode(TestNode.plain(2, storage).appliedIndex(2).build());

        assertThat(core.basicStatus().hardState()).isEqualTo(new HardState(1, 1, 2));
    }

    @Test
    void appliedIndexBeyondTheLogIsRefused() {
        storage.append(TestNode.entries(1, 1));
        storage.setHardState(new HardState(1, 1, 1));

        assertThatThrownBy(() -> new RawNode(TestNode.plain(2, storage).appliedIndex(2).build()))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("beyond the last entry");
    }

    @Test
    void bootstrapRefusesAMemberThatHasVoted() {
        var voted = new MemoryStorage();
        voted.setHardState(new HardState(5, 1, 0));
        var core = new RawNode(TestNode.plain(2, voted).build());

        assertThatIllegalStateException()
                .isThrownBy(() -> core.bootstrap(List.of(new Peer(2, Bytes.EMPTY))))
                .withMessageContaining("term 5");
        assertThat(core.basicStatus().hardState()).isEqualTo(new HardState(5, 1, 0));
    }
}
