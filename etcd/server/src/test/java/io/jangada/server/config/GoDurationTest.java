// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoDurationTest {
    @ParameterizedTest
    @CsvSource({"0,0", "1h30m,5400000000000", "500ms,500000000", "1.005s,1005000000",
        ".3h,1080000000000",
        "2.s,2000000000", "1m0.000000001s,60000000001", "3us,3000", "3µs,3000", "7ns,7"})
    void durationsOfGoAreParsed(String text, long nanos) throws ConfigException {
        assertThat(GoDuration.parse("--x", text)).isEqualTo(Duration.ofNanos(nanos));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "-1s", "1 s", "1d", "s", "1s2", "2562048h"})
    void durationsThatGoRefusesAreRefused(String text) {
        assertThatThrownBy(() -> GoDuration.parse("--x", text)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("--x is \"" + text + '"');
    }
}
