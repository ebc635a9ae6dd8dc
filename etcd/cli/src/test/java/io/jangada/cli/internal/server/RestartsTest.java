// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RestartsTest {
    private final AtomicLong clock = new AtomicLong(-5);
    private final Restarts restarts = new Restarts(clock::get);

    private List<Long> secondsAfterRunsOf(Duration run, int count) {
        List<Long> seconds = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clock.addAndGet(run.toNanos());
            Duration pause = restarts.pause();
            seconds.add(pause.toSeconds());
            clock.addAndGet(pause.toNanos());
        }
        return seconds;
    }

    @Test
    void pausesGrowUntilTheMemberRunsForAWhile() {
        assertThat(secondsAfterRunsOf(Duration.ofSeconds(3), 8))
                .containsExactly(0L, 1L, 2L, 4L, 8L, 15L, 15L, 15L);
        assertThat(secondsAfterRunsOf(Duration.ofMinutes(1), 2)).containsExactly(0L, 0L);
        assertThat(secondsAfterRunsOf(Duration.ofSeconds(59), 2)).containsExactly(1L, 2L);
    }
}
