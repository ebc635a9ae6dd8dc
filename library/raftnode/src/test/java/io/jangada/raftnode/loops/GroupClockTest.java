// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.Clock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GroupClockTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private long monotonic = Long.MAX_VALUE - SECOND; // System.nanoTime may begin anywhere.
    private long wall = 1_800_000_000 * SECOND;
    private final GroupClock clock = new GroupClock(new Clock() {
        @Override
        public long nanos() {
            return monotonic;
        }

        @Override
        public long wallNanos() {
            return wall;
        }
    });

    private void passes(long nanos) {
        monotonic += nanos;
        wall += nanos;
    }

    private long suspensions() {
        assertThat(clock.nanos()).isEqualTo(monotonic);
        return clock.suspensions();
    }

    @Test
    void timeThatPassesIsNoSuspension() {
        for (int i = 0; i < 10; i++) {
            passes(SECOND);
            wall += i % 2 == 0 ? 1_000_000 : -1_000_000; // It counts milliseconds.
            assertThat(suspensions()).isZero();
        }
    }

    @Test
    void aSuspensionCountsOnce() {
        wall += SECOND;
        assertThat(suspensions()).isEqualTo(1);
        passes(SECOND);
        assertThat(suspensions()).isEqualTo(1);
    }

    @Test
    void aWallClockThatIsSetBackAfterTheNextTickHidesNone() {
        wall += SECOND;
        assertThat(suspensions()).isEqualTo(1); // As at each tick.
        wall -= SECOND;
        assertThat(suspensions()).isEqualTo(2);
    }

    @Test
    void theMachinesOwnClocksAgree() {
        GroupClock own = new GroupClock(System::nanoTime);
        assertThat(own.nanos()).isLessThanOrEqualTo(System.nanoTime());
        assertThat(own.suspensions()).isZero();
    }
}
