// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArithmeticTest {
    @ParameterizedTest
    @CsvSource({"0, 3, 0", "6, 3, 2", "7, 3, 3", "-7, 3, -2", "7, -3, -2", "-7, -3, 3",
        "9223372036854775807, 2, 4611686018427387904"})
    void ceilDivRoundsUp(long dividend, long divisor, long quotient) {
        assertThat(Arithmetic.ceilDiv(dividend, divisor)).isEqualTo(quotient);
        assertThat(Arithmetic.ceilDiv(Integer.MAX_VALUE, 2)).isEqualTo(1 << 30);
    }

    @ParameterizedTest
    @CsvSource({"-9223372036854775808, 1", "1, 1", "3, 3", "5, 5", "4294967298, 5"})
    void clampKeepsTheLimits(long value, int clamped) {
        assertThat(Arithmetic.clamp(value, 1, 5)).isEqualTo(clamped);
    }

    @Test
    void clampRefusesCrossedLimits() {
        assertThat(Arithmetic.clamp(0, 2, 2)).isEqualTo(2);
        assertThatThrownBy(() -> Arithmetic.clamp(0, 2, 1)).hasMessage("2 > 1");
    }
}
