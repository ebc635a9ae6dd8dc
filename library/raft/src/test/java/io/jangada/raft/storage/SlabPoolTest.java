// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Arrays come back from the pool, up to its bound. */
final class SlabPoolTest {

    @Test
    void keepsNoMoreThanItsBound() {
        var pool = new SlabPool(3L * Slab.BYTES);
        var _ = pool.take(1, 0); // Another log keeps the pool in use.
        List<Slab> given = Stream.generate(() -> pool.take(1, 0)).limit(10).toList();
        Slab single = pool.take(Slab.LARGE_BYTES / 2, 0);
        Slab large = pool.take(Slab.BYTES, Slab.LARGE_BYTES);
        pool.give(single);
        given.forEach(pool::give);
        pool.give(large);
        for (int i = 0; i < 3; i++) {
            assertThat(given).contains(pool.take(1, 0));
        }
        assertThat(given).doesNotContain(pool.take(1, 0));
    }

    @Test
    void freesItsArraysWhenNoLogHasOne() {
        var pool = new SlabPool(3L * Slab.BYTES);
        List<Slab> given = List.of(pool.take(1, 0), pool.take(1, 0));

        given.forEach(pool::give);

        assertThat(given).doesNotContain(pool.take(1, 0));
    }

    @Test
    void fourEntriesOrMoreShareAnArray() {
        var pool = new SlabPool(Slab.LARGE_BYTES);
        long full = Slab.LARGE_BYTES;
        assertThat(pool.take(Slab.BYTES / 4, 0).capacity()).isEqualTo(Slab.BYTES);
        Slab large = pool.take(Slab.BYTES / 4 + 1, full);
        assertThat(large.capacity()).isEqualTo(Slab.LARGE_BYTES);
        pool.give(large);
        int own = Slab.LARGE_BYTES / 4 + 1;
        assertThat(pool.take(own, full).capacity()).isEqualTo(own);
        assertThat(pool.take(1, full)).isNotSameAs(large);
        assertThat(pool.take(Slab.LARGE_BYTES / 4, full)).isSameAs(large);
    }

    @Test
    void aLogThatHoldsLittleTakesNoMoreForALargeEntry() {
        int large = Slab.BYTES / 4 + 1;
        assertThat(new SlabPool(0).take(large, Slab.LARGE_BYTES - 1).capacity()).isEqualTo(large);
    }
}
