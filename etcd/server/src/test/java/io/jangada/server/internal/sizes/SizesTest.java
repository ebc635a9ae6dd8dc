// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.mvcc.rocksdb.RocksLimits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizesTest {
    @ParameterizedTest
    @CsvSource({"64, 32, 3, 4, 1", "192, 52, 3, 6, 1", "768, 512, 24, 24, 16",
        "1280, 1024, 32, 32, 16", "2048, 1024, 256, 64, 16", "2048, 1792, 32, 32, 16",
        "8192, 4096, 1280, 64, 16"})
    void cachesFollowTheMemory(long memoryMib, long heapMib, long blocksMib, long buffersMib,
            long keysMib) {
        Sizes sizes = new Sizes(memoryMib << 20, heapMib << 20, 2);

        assertThat(sizes.database().blockCacheBytes()).isEqualTo(blocksMib << 20);
        assertThat(sizes.database().writeBuffersBytes()).isEqualTo(buffersMib << 20);
        assertThat(sizes.keyCacheBytes()).isEqualTo(keysMib << 20);
    }

    @ParameterizedTest
    @CsvSource({"1, 1024, 1, 2, 2", "2, 1024, 1, 2, 2", "3, 1024, 2, 2, 2", "16, 1024, 8, 8, 8",
        "128, 4096, 16, 16, 8", "128, 64, 2, 2, 2"})
    void threadsFollowTheProcessorsAsFarAsTheHeapAllows(int processors, long heapMib, int loops,
            int readers, int databaseThreads) {
        Sizes sizes = new Sizes(heapMib << 21, heapMib << 20, processors);

        assertThat(sizes.clientLoops()).isEqualTo(loops);
        assertThat(sizes.readers()).isEqualTo(readers);
        assertThat(sizes.database().backgroundThreads()).isEqualTo(databaseThreads);
    }

    @ParameterizedTest
    @CsvSource({"64, 2", "128, 10", "1024, 122"})
    void smallHeapHasLittleRoomForWrites(long heapMib, long writesMib) {
        assertThat(new Sizes(heapMib << 21, heapMib << 20, 2).pendingWritesBytes())
                .isEqualTo(writesMib << 20);
    }

    @Test
    void memberWithoutALimitHasASmallerCache() {
        assertThat(new Sizes(2048L << 20, 1024 << 20, 2, true).blockCacheBytes())
                .isEqualTo(128 << 20);
        assertThat(new Sizes(768 << 20, 512 << 20, 2, true).blockCacheBytes()).isEqualTo(24 << 20);
    }

    @Test
    void heapThatFillsTheMemoryIsTooLarge() {
        assertThat(new Sizes(1024 << 20, 1000 << 20, 2).isHeapTooLarge()).isTrue();
        assertThat(new Sizes(1280 << 20, 1024 << 20, 2).isHeapTooLarge()).isFalse();
    }

    @Test
    void memberInAnotherProgramHasTheUsualDatabase() {
        assertThat(new Sizes(Sizes.ofProcess().memoryBytes(), 128 << 20, 2).database())
                .isEqualTo(RocksLimits.DEFAULT);
    }
}
