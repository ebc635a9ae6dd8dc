// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.HistoryId;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each start of the group reads the file from {@link #disk}, beside a log that the test makes. */
class OwnHistoryTest {
    private static final Path WAL = Path.of("/wal");
    private static final WalIdentity OWNER = new WalIdentity(1, 1);
    private static final ConfState VOTERS = ConfState.ofVoters(List.of(1L, 2L, 3L));
    private static final EntryId START = Generations.BOOTSTRAP;
    private static final EntryId COMPACTED = new EntryId(2, 50);
    private static final Entry EMPTY = new Entry(2, 2, EntryType.NORMAL, Bytes.EMPTY);
    private static final Entry FIRST = command(2, 3, HistoryId.tagged(7));
    private static final HistoryId ID = new HistoryId(HistoryId.numberOf(FIRST), true);

    private MemoryDisk disk = new MemoryDisk();

    @Test
    void onlyTheFirstEntryWithDataDecides() throws IOException {
        assertThat(start(START, 4, EMPTY, FIRST, command(2, 4, HistoryId.tagged(8))).id())
                .isEqualTo(ID);
        assertThat(start(START, 4, EMPTY, command(2, 3, 7), command(2, 4, HistoryId.tagged(8)))
                .id()).isEqualTo(HistoryId.NONE);
    }

    @Test
    void uncommittedIdsContradictEachOtherOnlyWithinOneTerm() throws IOException {
        HistoryId sameTerm = start(START, 2, EMPTY, command(2, 3, HistoryId.tagged(8))).id();
        HistoryId laterTerm = start(START, 2, EMPTY, command(3, 3, HistoryId.tagged(8))).id();

        assertThat(List.of(sameTerm, laterTerm)).noneMatch(HistoryId::isCommitted);
        assertThat(sameTerm.contradicts(ID)).isTrue();
        assertThat(laterTerm.contradicts(ID)).isFalse();
    }

    @Test
    void uncommittedIdStaysIfTheLogMatchesAtItsEntryOrBeyond() throws IOException {
        Entry later = command(4, 4, 9);
        OwnHistory history = start(START, 2, EMPTY, FIRST, later);

        assertThat(List.of(append(EMPTY.id(), FIRST), append(FIRST.id()), append(later.id())))
                .allMatch(history::isConfirmedBy);
        assertThat(List.of(append(EMPTY.id()), append(EMPTY.id(), command(3, 3, 9), later),
                append(new EntryId(3, 4)), append(new EntryId(4, 5))))
                .noneMatch(history::isConfirmedBy);
    }

    private static Message append(EntryId previous, Entry... entries) {
        return new Message.AppendRequest(2, 1, 5, previous, List.of(entries), 0);
    }

    @Test
    void crashDuringASaveLeavesTheIdOrNone() throws IOException {
        for (int step = 0;; step++) {
            disk = new MemoryDisk();
            OwnHistory history = start(START, 3, EMPTY, FIRST);
            disk.crashAt(disk.operations() + step);
            try {
                history.save();
            } catch (IOException _) {
                assertThat(disk.isCrashed()).isTrue();
            }
            boolean isComplete = !disk.isCrashed();
            disk.crash();
            disk.restart(Tear.LOSE_ALL);

            HistoryId found = start(COMPACTED, COMPACTED.index()).id();
            assertThat(found).isIn(ID, HistoryId.NONE);
            if (isComplete) {
                assertThat(found).isEqualTo(ID);
                return;
            }
        }
    }

    /** A damaged log was replaced, and release 0.7.0 has then compacted the new one. */
    @Test
    void rowOfAnEarlierLogDoesNotComeBack() throws IOException {
        start(START, 3, EMPTY, FIRST).save();

        assertThat(start(START, 1).id()).isEqualTo(HistoryId.OPEN);

        assertThat(start(COMPACTED, COMPACTED.index()).id()).isEqualTo(HistoryId.NONE);
    }

    @Test
    void rowOfAnotherGenerationDoesNotCount() throws IOException {
        start(START, 3, EMPTY, FIRST).save();
        EntryId recovered = Generations.recoveredStart(1);
        EntryId mark = new EntryId(recovered.term() + 1, recovered.index() + 50);

        assertThat(start(mark, mark.index()).id()).isEqualTo(HistoryId.NONE);
    }

    @Test
    void offeredIdCountsOnlyForTheLogThatItsSnapshotBegins() throws IOException {
        start(START, 1).offered(snapshot(ID));
        MemoryDisk offered = disk.copy();
        assertThat(start(START, 3, EMPTY, command(2, 3, 7)).id()).isEqualTo(HistoryId.NONE);

        disk = offered;
        assertThat(start(COMPACTED, COMPACTED.index()).id()).isEqualTo(ID);
    }

    /** The leader of a restored server has appended its first write, and sends an empty member the restored state. */
    @Test
    void snapshotFromBeforeTheFirstCommitLeavesTheIdToTheLog() throws IOException {
        Entry first = command(2, COMPACTED.index() + 1, HistoryId.tagged(7));
        Snapshot early = snapshot(new HistoryId(5, false));

        start(START, 1).offered(early);

        assertThat(HistoryId.of(early)).isEqualTo(HistoryId.OPEN);
        assertThat(start(COMPACTED, first.index(), first).id()).isEqualTo(ID);
    }

    @Test
    void snapshotOfAnotherHistoryIsRefused() throws IOException {
        OwnHistory history = start(START, 3, EMPTY, FIRST);

        assertThatThrownBy(() -> history.offered(snapshot(new HistoryId(5, true))))
                .hasMessageContaining("belongs to history 5");
    }

    /** As after a forced cluster, which keeps its log. */
    @Test
    void newHistoryBeginsAfterTheNamedEntry() throws IOException {
        Entry next = command(3, 4, HistoryId.tagged(8));
        file().beginAfter(1, FIRST.id());

        assertThat(start(START, 3, EMPTY, FIRST).id()).isEqualTo(HistoryId.OPEN);
        assertThat(start(START, 4, EMPTY, FIRST, next).id())
                .isEqualTo(new HistoryId(HistoryId.numberOf(next), true));
    }

    private OwnHistory start(EntryId mark, long commit, Entry... entries) throws IOException {
        OwnHistory history = new OwnHistory(1, file());
        try (Wal wal = Wal.openLazily(new MemoryDisk(), WAL, WalConfig.DEFAULT, OWNER,
                Runnable::run)) {
            wal.mark(1, new SnapshotMark(mark, VOTERS));
            wal.append(1, new HardState(mark.term() + 5, 0, commit), List.of(entries));
            wal.force();
            history.load(wal.group(1), mark.index());
        }
        return history;
    }

    private HistoryFile file() throws IOException {
        disk.createDirectories(WAL);
        return new HistoryFile(disk, WAL, OWNER);
    }

    private static Entry command(long term, long index, long sequence) {
        return new Entry(term, index, EntryType.NORMAL, Envelope.seal(1, sequence, Bytes.EMPTY));
    }

    private static Snapshot snapshot(HistoryId id) {
        return new Snapshot(COMPACTED, VOTERS,
                MemberAddresses.encode(id.carrier().stream().toList()));
    }
}
