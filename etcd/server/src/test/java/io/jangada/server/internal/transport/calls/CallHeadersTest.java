// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallHeadersTest {
    @ParameterizedTest
    @CsvSource({"1H, 3600000000000", "2M, 120000000000", "+3S, 3000000000", "-4m, -4000000",
        "059u, 59000", "0n, 0", "999999999999999999H, 9223372036854775807"})
    void timeoutHasANumberAndAUnit(String text, long nanos) {
        assertThat(CallHeaders.timeoutNanos(text)).hasValue(nanos);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "S", "-", "-S", "1", "12", "1s", "1 S", "1.5S", "+-1S", "١S",
        "1000000000000000000n"})
    void anyOtherTimeoutIsMalformed(String text) {
        assertThat(CallHeaders.timeoutNanos(text)).isEmpty();
    }
}
