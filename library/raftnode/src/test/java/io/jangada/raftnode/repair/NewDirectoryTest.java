// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NewDirectoryTest {
    private static final Path DIRECTORY = Path.of("/wal");
    private static final long BEYOND = NewDirectory.COUNT_MAX + 1;

    private final MemoryDisk disk = MemoryDisk.withWindowsRules();

    @Test
    void groupBeyondTheLimitStillWaitsAfterARestart() throws IOException {
        try (Wal wal = Wal.open(disk, DIRECTORY, new WalConfig(1 << 16, 1 << 14, 1 << 15),
                new WalIdentity(7, 1)).wal()) {
            try (NewDirectory first = open(wal)) {
                for (long group = 1; group <= BEYOND; group++) {
                    first.begin(GroupConfig
                            .builder(group, GroupStart.JOIN, List.of(new Member(1, List.of())))
                            .build(), 1);
                }
                LongStream.rangeClosed(1, BEYOND).forEach(first::answeredBy);
            }
            wal.mark(BEYOND,
                    new SnapshotMark(new EntryId(1, 1), ConfState.ofVoters(List.of(1L, 2L))));
            wal.force();

            try (NewDirectory second = open(wal)) {
                assertThat(second.waits(BEYOND)).isTrue();
                assertThat(second.hasAnswerOf(BEYOND - 1)).isTrue();
                assertThat(second.hasAnswerOf(BEYOND)).isFalse();
            }
        }
    }

    private NewDirectory open(Wal wal) throws IOException {
        return NewDirectory.open(disk, DIRECTORY, wal.groups(), Runnable::run, failure -> {
            throw new AssertionError(failure);
        });
    }
}
