// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoggedReasonsTest {
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final LoggedReasons reasons = new LoggedReasons(() -> now);

    @Test
    void reasonsThatDifferOnlyInTimesOrSizesGetOneLine() {
        assertThat(Stream.of("within 78 ms", "of 99 bytes", "within 97 ms", "of 100 bytes",
                "member 1", "member 2", "member 1").filter(reasons::add))
                .containsExactly("within 78 ms", "of 99 bytes", "member 1", "member 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {60, -3_600})
    void reasonBeyondTheLimitGetsItsLineInAnotherMinute(int seconds) {
        assertThat(IntStream.range(0, 1_000).filter(i -> reasons.add("reason " + i)))
                .hasSize(LoggedReasons.LINES_PER_MINUTE_MAX);

        now = now.plusSeconds(seconds);

        assertThat(reasons.add("reason 0")).isFalse();
        assertThat(reasons.add("reason 999")).isTrue();
    }

    @Test
    void forgetsTheReasonThatHasNotOccurredForTheLongestTime() {
        for (int i = 0; i < LoggedReasons.REASONS_MAX; i++) {
            now = now.plusSeconds(60);
            assertThat(reasons.add("lasting")).isEqualTo(i == 0);
            assertThat(reasons.add("reason " + i)).isTrue();
        }

        assertThat(reasons.add("reason 1")).isFalse();
        assertThat(reasons.add("reason 0")).isTrue();
    }

    @Test
    void remembersOnlyTheBeginningOfALongReason() {
        String beginning = "x".repeat(LoggedReasons.REASON_CHARS_MAX);

        assertThat(reasons.add(beginning + "a")).isTrue();
        assertThat(reasons.add(beginning + "b")).isFalse();
    }
}
