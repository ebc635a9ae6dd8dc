// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class StartProgressTest {
    @Test
    void waitsForMembersThatWorkInSilence() {
        assertThat(stallSecond(10, _ -> "starting")).isEmpty();
    }

    @Test
    void waitsForStarvedMembersThatLogNewSteps() {
        assertThat(stallSecond(1, second -> "step " + (char) ('a' + second / 50))).isEmpty();
    }

    @Test
    void givesUpOnIdleMembersThatRetryInVain() {
        assertThat(stallSecond(2, second -> "campaigns term=" + second)).hasValue(60);
    }

    @Test
    void countsFromTheLastProgress() {
        assertThat(stallSecond(0, second -> second < 45 ? "starting" : "opened")).hasValue(105);
    }

    /** Watches three members for ten minutes. */
    private static OptionalInt stallSecond(long cpuPercent, IntFunction<String> logLine) {
        var progress = new StartProgress();
        for (int second = 0; second < 600; second++) {
            Duration now = Duration.ofSeconds(second);
            for (String member : List.of("m1", "m2", "m3")) {
                progress.observe(member, now.multipliedBy(cpuPercent).dividedBy(100),
                        List.of(logLine.apply(second)), now);
            }
            if (progress.hasStalled(now)) {
                return OptionalInt.of(second);
            }
        }
        return OptionalInt.empty();
    }
}
