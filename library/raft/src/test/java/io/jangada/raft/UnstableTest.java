// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Snapshot;
import io.jangada.raft.storage.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The part of the log that storage has not acknowledged. */
final class UnstableTest {
    private static Entry entry(long index) {
        return new Entry(1, index, EntryType.NORMAL, Bytes.EMPTY);
    }

    private static Snapshot snapshot(long index) {
        return new Snapshot(new EntryId(1, index), ConfState.EMPTY, Bytes.EMPTY);
    }

    /**
     * Returns an unstable log with {@code count} entries from index 5 on, and a snapshot unless
     * {@code snapshotIndex} is 0.
     */
    private static Unstable unstable(long snapshotIndex, int count) {
        var unstable = new Unstable(5, RaftTracer.NONE);
        if (snapshotIndex != 0) {
            unstable.restore(snapshot(snapshotIndex));
        }
        for (long index = 5; index < 5 + count; index++) {
            unstable.truncateAndAppend(List.of(entry(index)));
        }
        return unstable;
    }

    @Test
    void firstIndexFollowsTheSnapshot() {
        var log = new RaftLog(new MemoryStorage(), RaftTracer.NONE, Long.MAX_VALUE);
        assertThat(log.firstIndex()).isEqualTo(1);
        log.restore(snapshot(4));
        assertThat(log.firstIndex()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"0,1,5", "4,1,5", "4,0,4", "0,0,0"})
    void lastIndexComesFromTheLastEntryOrElseTheSnapshot(long snapshotIndex, int count,
            long expected) {
        assertThat(unstable(snapshotIndex, count).lastIndexOrZero()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0,1,5,1", "0,1,4,-1", "0,1,6,-1", "4,1,4,1", "4,1,3,-1", "4,1,5,1", "4,1,6,-1",
        "4,0,4,1", "4,0,5,-1", "0,0,5,-1"})
    void knowsOnlyTheTermsOfItsEntriesAndItsSnapshot(long snapshotIndex, int count, long index,
            long expected) {
        assertThat(unstable(snapshotIndex, count).term(index)).isEqualTo(expected);
    }

    @Test
    void restoringASnapshotDropsAllEntries() {
        Unstable unstable = unstable(4, 1);
        unstable.acceptInProgress();
        unstable.restore(snapshot(6));
        assertThat(unstable.offset()).isEqualTo(7);
        assertThat(unstable.offsetInProgress()).isEqualTo(7);
        assertThat(unstable.count()).isZero();
        assertThat(unstable.nextSnapshot()).isEqualTo(snapshot(6));
    }

    @Test
    void entriesAreHandedOutOnlyOnce() {
        Unstable unstable = unstable(0, 2);
        assertThat(unstable.nextEntries()).containsExactly(entry(5), entry(6));
        Unstable partly = unstable(0, 1);
        partly.acceptInProgress();
        partly.truncateAndAppend(List.of(entry(6)));
        assertThat(partly.nextEntries()).containsExactly(entry(6));
        partly.acceptInProgress();
        assertThat(partly.nextEntries()).isEmpty();
        assertThat(partly.hasNextEntries()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0,0,5", "0,1,6", "0,2,7", "4,0,5", "4,2,7"})
    void acceptingMarksAllEntriesAndTheSnapshotAsInProgress(long snapshotIndex, int count,
            long inProgress) {
        Unstable unstable = unstable(snapshotIndex, count);
        for (int times = 0; times < 2; times++) {
            unstable.acceptInProgress();
            assertThat(unstable.offsetInProgress()).isEqualTo(inProgress);
            assertThat(unstable.nextSnapshot()).isEqualTo(Snapshot.EMPTY);
            assertThat(unstable.snapshot().index()).isEqualTo(snapshotIndex);
        }
    }

    @ParameterizedTest
    @CsvSource({"6,2,5,6,3", "5,2,5,5,2", "4,3,4,4,3"})
    void appendKeepsEntriesInProgressUnlessItOverwritesThem(long from, int added, long offset,
            long inProgress, int count) {
        Unstable unstable = unstable(0, 1);
        unstable.acceptInProgress();
        var entries = new ArrayList<Entry>();
        for (long index = from; index < from + added; index++) {
            entries.add(new Entry(2, index, EntryType.NORMAL, Bytes.EMPTY));
        }
        unstable.truncateAndAppend(entries);
        assertThat(unstable.offset()).isEqualTo(offset);
        assertThat(unstable.offsetInProgress()).isEqualTo(inProgress);
        assertThat(unstable.count()).isEqualTo(count);
        assertThat(unstable.term(from)).isEqualTo(2);
    }
}
