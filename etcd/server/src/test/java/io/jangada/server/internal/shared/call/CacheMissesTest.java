// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.shared.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

class CacheMissesTest {
    private final CacheMisses misses = new CacheMisses();

    @Test
    void connectionWithFewMissesAlwaysTriesMemory() {
        assertThat(trials(1_000, get -> get % 4 != 0)).isEqualTo(1_000);
    }

    @Test
    void connectionThatMostlyMissesSeldomTriesMemory() {
        assertThat(trials(1_600, get -> get % 7 == 0)).isBetween(100, 120);
    }

    @Test
    void connectionTriesMemoryAgainOnceItsKeysAreCached() {
        assertThat(trials(1_600, get -> false)).isLessThan(120);

        assertThat(trials(1_000, get -> true))
                .isGreaterThan(1_000 - 5 * CacheMisses.GETS_PER_TRIAL);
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
