// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BurstQueueTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void itemsKeepTheirOrderThroughSmallAndLargeMoves(long seed) {
        var random = new Random(seed);
        var source = new BurstQueue<Integer>();
        var target = new BurstQueue<Integer>();
        int added = 0;
        int removed = 0;
        for (int round = 0; round < 100; round++) {
            for (int left = random.nextInt(40); left > 0; left--) {
                source.add(added++);
            }
            source.moveTo(target);
            assertThat(source.isEmpty()).isTrue();
            assertThat(target.size()).isEqualTo(added - removed);
            for (int left = random.nextInt(60); left > 0 && !target.isEmpty(); left--) {
                assertThat(target.remove()).isEqualTo(removed++);
            }
        }
    }
}
