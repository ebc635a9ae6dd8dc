// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileNameTest {
    private static final Instant NOW = Instant.parse("2027-03-01T13:05:30Z");

    @Test
    void emptiedDestinationGetsANewNameThatSortsLast() {
        assertThat(FileName.nextChain(0, NOW)).isEqualTo(270_301_130_530_001L);
        assertThat(FileName.nextChain(0, NOW.plusSeconds(1)))
                .isGreaterThan(FileName.nextChain(7, NOW));
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400, 0, 86_400})
    void numbersRiseAndCountWhateverTheClockDoes(long stepSeconds) {
        long last = 0;
        for (int count = 1; count < 1_100; count++) {
            long next = FileName.nextChain(last, NOW.plusSeconds(count * stepSeconds));
            assertThat(next).isGreaterThan(last);
            assertThat(FileName.shortNumber(next)).isEqualTo(count % 1_000);
            assertThat(FileName.chainOf(FileName.folder(next))).contains(next);
            last = next;
        }
    }
}
