// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BindingsTest {
    private static final Path DIRECTORY = Path.of("/");
    private static final EntryId DEMOTION = new EntryId(3, 40);

    private final MemoryDisk disk = new MemoryDisk();
    private final Bindings bindings = open(disk);

    BindingsTest() throws IOException {
        bindings.apply(DEMOTION, RepairEntries.demotion(2, 77, true));
    }

    private static Bindings open(MemoryDisk from) throws IOException {
        return new Bindings(1, new BindingsFile(from, DIRECTORY, new WalIdentity(7, 2)));
    }

    @Test
    void replayOfAnEarlierEntryChangesNothing() {
        bindings.apply(new EntryId(3, 45), RepairEntries.promotion(2));

        bindings.apply(DEMOTION, RepairEntries.demotion(2, 77, true));

        assertThat(bindings.of(2)).isEqualTo(new Binding(new EntryId(3, 45), 40, 77, false));
    }

    @Test
    void savedBindingsSurviveACrashAndABadSector() throws IOException {
        bindings.claim(bindings.of(2));
        bindings.save();
        MemoryDisk after = disk.afterCrash();

        after.zeroSector(HostFile.BINDINGS.in(DIRECTORY), 0);

        assertThat(open(after).of(2)).isEqualTo(new Binding(DEMOTION, 40, 77, true));
        assertThat(open(after).ownLogId()).isEqualTo(40);
    }

    @Test
    void newGenerationClearsAll() {
        bindings.claim(bindings.of(2));

        bindings.retainGeneration(Generations.recoveredStart(1).term());

        assertThat(bindings.of(2)).isEqualTo(Binding.NONE);
        assertThat(bindings.ownLogId()).isZero();
    }

    @Test
    void forcedClusterIgnoresTheBindingsInItsLog() {
        bindings.clear(new EntryId(4, 40), Set.of(2L));

        bindings.apply(DEMOTION, RepairEntries.demotion(2, 77, true));

        assertThat(bindings.of(2).logId()).isZero();
    }

    @Test
    void bindingAboveTheLimitReplacesTheOldest() throws IOException {
        for (long member = 101; member <= 100 + Binding.COUNT_MAX; member++) {
            bindings.apply(new EntryId(3, member), RepairEntries.demotion(member, 77, false));
        }

        assertThat(Binding
                .ofSnapshot(MemberAddresses.encode(bindings.ofSnapshot().stream().toList())))
                .hasSize(Binding.COUNT_MAX).containsKey(101L).doesNotContainKey(2L);
    }
}
