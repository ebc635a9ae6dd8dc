// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FormerGroupsTest {
    private final MemoryDisk disk = new MemoryDisk();
    private final List<Runnable> writes = new ArrayList<>();

    @Test
    void fileKeepsTheNewestGroupsOfItsOwnMember() {
        Set<Long> members = LongStream.rangeClosed(2, 21).boxed().collect(Collectors.toSet());
        var all = LongStream.rangeClosed(0, FormerGroups.COUNT_MAX)
                .mapToObj(group -> new FormerGroups.LastMembers(group, new EntryId(2, 9), members))
                .toList();

        all.forEach(open(1)::add);
        assertThat(writes).hasSize(1);
        writes.get(0).run();

        assertThat(open(1).all()).isEqualTo(all.subList(1, all.size()));
        assertThat(open(2).all()).isEmpty();
    }

    @Test
    void onlyAnEarlierLogOfTheSameGenerationShowsARemoval() {
        EntryId first = Generations.emptyStart(1);
        EntryId at = new EntryId(first.term() + 1, first.index() + 9);
        var last = new FormerGroups.LastMembers(1, at, Set.of(2L));

        assertThat(Stream.of(first, at, Generations.BOOTSTRAP, new EntryId(at.term(), 0))
                .filter(log -> last.haveRemoved(3, log))).containsExactly(first);
        assertThat(last.haveRemoved(2, first)).isFalse();
    }

    private FormerGroups open(long member) {
        return new FormerGroups(member, disk, Path.of("/peers"), writes::add);
    }
}
