// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaderDrainTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final List<CompletableFuture<?>> begun = new ArrayList<>();

    @Test
    void handOversBeyondTheLimitWaitForTheirTurn() {
        CompletableFuture<Void> over = depart(300);
        for (int ended = 0; ended < 300; ended++) {
            loops.runFor(Duration.ZERO);
            assertThat(over).isNotDone();
            assertThat(begun).hasSize(Math.min(300, 256 + ended));
            begun.get(ended).complete(null);
        }
        assertThat(timeUntil(over)).isZero();
    }

    @Test
    void oneStuckGroupTakesASecondAndThousandsTakeThree() {
        assertThat(timeUntil(depart(1))).hasSeconds(1);
        assertThat(timeUntil(depart(3_000))).hasSeconds(3);
    }

    private CompletableFuture<Void> depart(int groups) {
        return LeaderDrain.begin(loops.loop("node", thrown -> {
            throw new AssertionError(thrown);
        }), Collections.nCopies(groups,
                () -> {
                    CompletableFuture<Boolean> handOver = new CompletableFuture<>();
                    begun.add(handOver);
                    return handOver;
                }));
    }

    private Duration timeUntil(CompletableFuture<Void> over) {
        long begunNanos = loops.clock().nanos();
        loops.runUntil(over::isDone, Duration.ofMinutes(1));
        return Duration.ofNanos(loops.clock().nanos() - begunNanos);
    }
}
