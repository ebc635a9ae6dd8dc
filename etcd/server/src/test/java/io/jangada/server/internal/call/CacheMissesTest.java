// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class CacheMissesTest {
    private final CacheMisses misses = new CacheMisses();

    @Test
    void connectionWithAsManyHitsAsMissesAlwaysTriesMemory() {
        assertThat(trials(1_000, get -> get % 2 != 0)).isEqualTo(1_000);
    }

    @Test
    void connectionThatMostlyMissesSeldomTriesMemory() {
        assertThat(trials(1_600, get -> get % 7 == 0)).isBetween(100, 200);
    }

    @Test
    void connectionTriesMemoryAgainOnceItsKeysAreCached() {
        assertThat(trials(1_600, _ -> false)).isLessThan(200);

        assertThat(trials(1_000, get -> get % 16 != 0))
                .isGreaterThan(1_000 - 2 * CacheMisses.SKIPPED_GETS_MAX);
    }

    private int trials(int gets, IntPredicate isCached) {
        int trials = 0;
        for (int get = 0; get < gets; get++) {
            if (!misses.shouldTryMemory()) {
                continue;
            }
            trials++;
            if (isCached.test(get)) {
                misses.hit();
            } else {
                misses.miss();
            }
        }
        return trials;
    }
}
