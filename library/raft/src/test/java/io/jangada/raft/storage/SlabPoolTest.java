// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Arrays come back from the pool, up to its bound. */
final class SlabPoolTest {

    @Test
    void keepsNoMoreThanItsBound() {
        var pool = new SlabPool(3L * Slab.BYTES);
        Set<Slab> given = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < 10; i++) {
            Slab slab = new Slab(Slab.BYTES);
            given.add(slab);
            pool.give(slab);
        }
        pool.give(new Slab(17)); // An array that was sized for a single entry.
        pool.give(new Slab(Slab.LARGE_BYTES));
        for (int i = 0; i < 3; i++) {
            assertThat(given).contains(pool.take(1, 0));
        }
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
