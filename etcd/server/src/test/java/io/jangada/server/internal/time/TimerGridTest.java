// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimerGridTest {
    @ParameterizedTest
    @CsvSource({"0, 500", "1, 499", "499, 1", "1500, 500", "-1, 1", "-499, 499"})
    void timerWaitsAtMostOnePeriod(long nowNanos, long delayNanos) {
        assertThat(TimerGrid.delayNanos(nowNanos, 500)).isEqualTo(delayNanos);
    }
}
