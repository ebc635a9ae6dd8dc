// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TickQueueTest {
    private static final int TICKS = 10 * TickQueue.BATCH_MAX;

    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final EventLoop loop = loops.loop("node", thrown -> {
        throw new AssertionError(thrown);
    });
    private final List<Integer> ticked = new ArrayList<>();

    @Test
    void aTaskWaitsForOneBatchAndAllTicksRunInOrder() {
        TickQueue queue = new TickQueue(loop, loops.clock(), 0);
        List<Integer> beforeTask = new ArrayList<>();
        loop.execute(() -> {
            IntStream.range(0, TICKS).forEach(group -> queue.execute(() -> ticked.add(group)));
            loop.execute(() -> beforeTask.addAll(ticked));
        });

        loops.runFor(Duration.ofMillis(1));

        assertThat(beforeTask).hasSize(TickQueue.BATCH_MAX);
        assertThat(ticked).hasSize(TICKS).isSorted();
    }

    /* The first group ticks at 70 ms, 170 ms and so on. */
    @ParameterizedTest
    @CsvSource({"0, 100000000, 70000000", "70000000, 500000000, 570000000",
        "71000000, 500000000, 570000000", "0, 69000000, 69000000",
        "69999999, 100000000, 169999999"})
    void checkRunsWithTheLastTickWithinItsDelay(long nowNanos, long delayNanosMax,
            long expectedNanos) {
        TickQueue queue = new TickQueue(loop, loops.clock(), 0);
        queue.started(-30_000_000);
        queue.started(-10_000_000);
        List<Long> ranNanos = new ArrayList<>();
        loops.runFor(Duration.ofNanos(nowNanos));

        queue.scheduleCheck(() -> ranNanos.add(loops.clock().nanos()), delayNanosMax);
        loops.runFor(Duration.ofSeconds(1));

        assertThat(ranNanos).containsExactly(expectedNanos);
    }

    @Test
    void slowTicksLeaveTheLoopThreeTimesTheirDuration() {
        TickQueue queue = new TickQueue(loop,
                () -> Duration.ofMillis(ticked.size() / TickQueue.BATCH_MAX).toNanos(), 0);
        loop.execute(() -> IntStream.range(0, TICKS)
                .forEach(group -> queue.execute(() -> ticked.add(group))));

        loops.runFor(Duration.ofMillis(7));

        assertThat(ticked).hasSize(3 * TickQueue.BATCH_MAX);
    }
}
