// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.VirtualEventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotSlotsTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final SnapshotSlots slots = new SnapshotSlots(loops.loop("node", thrown -> {
        throw new AssertionError(thrown);
    }), loops.clock());
    private final List<Long> begun = new ArrayList<>();

    @BeforeEach
    void tenGroupsWantASnapshot() {
        LongStream.rangeClosed(1, 10).forEach(group -> slots.take(group, () -> begun.add(group)));
    }

    @Test
    void aFewBeginAndTheOthersFollowInOrder() {
        assertThat(begun).containsExactly(1L, 2L, 3L, 4L);
        slots.release(3);
        assertThat(begun).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aGroupThatStopsNeitherWaitsNorHoldsASlot() {
        slots.leave(5);
        slots.leave(1);
        assertThat(begun).containsExactly(1L, 2L, 3L, 4L, 6L);
    }

    @Test
    void snapshotsThatHangLoseTheirSlots() {
        loops.runFor(SnapshotSlots.HELD_MAX.minusMillis(1));
        assertThat(begun).hasSize(SnapshotSlots.COUNT);
        loops.runFor(SnapshotSlots.HELD_MAX.plusMillis(2));
        assertThat(begun).hasSize(10);
    }
}
