// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Each entry here is a step of its own. */
final class LogSizesTest {
    private static final long ENTRY_BYTES = 1_000;

    private final LogSizes sizes = new LogSizes(100 * ENTRY_BYTES);

    private void add(long from, long to) {
        for (long index = from; index <= to; index++) {
            sizes.add(index, ENTRY_BYTES);
        }
    }

    @Test
    void entriesAfterTheSnapshotDoNotShortenTheLogBeforeIt() {
        add(1, 400);

        assertThat(sizes.indexBefore(50 * ENTRY_BYTES, 400)).isEqualTo(350);
        assertThat(sizes.indexBefore(50 * ENTRY_BYTES, 100)).isEqualTo(50);
        assertThat(sizes.indexBefore(50 * ENTRY_BYTES, 40)).isZero();
    }

    @Test
    void forgottenEntriesMayGo() {
        add(1, LogSizes.STEPS_MAX + 20);
        assertThat(sizes.indexBefore(50 * ENTRY_BYTES, 40)).isEqualTo(20);

        sizes.compact(30);
        assertThat(sizes.indexBefore(50 * ENTRY_BYTES, 40)).isEqualTo(30);
    }

    @Test
    void replacedEntriesDoNotCount() {
        add(1, 100);
        sizes.truncate(61);
        add(61, 70);

        assertThat(sizes.indexBefore(50 * ENTRY_BYTES, 70)).isEqualTo(20);
    }
}
