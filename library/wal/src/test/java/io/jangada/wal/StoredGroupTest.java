// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A running log finds each entry that it has written. */
class StoredGroupTest {
    private final List<List<Entry>> logs = List.of(new ArrayList<>(), new ArrayList<>());

    @Test
    void adjacentRecordsMayDifferInGroupTermOrPlace() throws IOException {
        try (Wal wal = WalFixture.open(new MemoryDisk()).wal()) {
            append(wal, 1, WalFixture.entries(1, 1, 3, 10));
            append(wal, 0, WalFixture.entries(1, 1, 3, 10));
            append(wal, 1, WalFixture.entries(1, 4, 6, 10));
            append(wal, 1, WalFixture.entries(2, 7, 9, 10));
            append(wal, 1, WalFixture.entries(2, 8, 8, 20));
            append(wal, 0, WalFixture.entries(2, 4, 300, 300));
            wal.force();
            assertEachIsFound(wal);

            append(wal, 0, WalFixture.entries(3, 250, 260, 10));
            wal.force();
            assertEachIsFound(wal);
        }
    }

    private void append(Wal wal, int group, List<Entry> entries) throws IOException {
        wal.append(group, HardState.EMPTY, entries);
        List<Entry> log = logs.get(group);
        log.subList((int) entries.get(0).index() - 1, log.size()).clear();
        log.addAll(entries);
    }

    private void assertEachIsFound(Wal wal) throws IOException {
        for (int group = 0; group < logs.size(); group++) {
            StoredGroup stored = wal.group(group);
            assertThat(stored.read(1, Long.MAX_VALUE)).isEqualTo(logs.get(group));
            for (Entry entry : logs.get(group)) {
                assertThat(stored.read(entry.index(), 1)).containsExactly(entry);
            }
        }
    }
}
