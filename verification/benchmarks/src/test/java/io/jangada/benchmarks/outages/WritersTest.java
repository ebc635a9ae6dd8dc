// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.outages;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WritersTest {
    @Test
    void aGapLiesBetweenTwoAcknowledgementsOrAtEitherEnd() {
        assertThat(Writers.longestGap(10, List.of(40L, 12L, 45L), 50)).hasNanos(28);
        assertThat(Writers.longestGap(10, List.of(1L, 40L), 50)).hasNanos(30);
        assertThat(Writers.longestGap(10, List.of(12L, 99L), 50)).hasNanos(38);
    }
}
