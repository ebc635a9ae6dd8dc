// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a member judges, in virtual time. The test is the background thread. */
class CheckupTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final Deque<Runnable> readings = new ArrayDeque<>();
    private final Observed member = new Observed();
    private Supplier<Stored> disk = () -> Stored.UNKNOWN;
    private final EventLoop loop = loops.loop("server", failure -> {
        throw new AssertionError(failure);
    });
    private final Checkup checkup = new Checkup(loop, loops.clock(), readings::add,
            () -> disk.get(), stored -> {
                member.store = stored.store();
                return member.facts();
            }, new PeerTrials(loop, List::of, _ -> new CompletableFuture<>()),
            Report.empty(1));

    private Report readAtOnce() {
        CompletableFuture<Report> report = checkup.fresh();
        loops.runFor(Duration.ofMillis(1));
        readings.removeFirst().run();
        loops.runFor(Duration.ofMillis(1));
        assertThat(report).isDone();
        return report.join();
    }

    private void fillQuota() {
        disk = () -> new Stored(new StoreFacts(1, 1, List.of(), Map.of()), StandbyFacts.NONE, false,
                List.of(),
                List.of(), List.of(), MissingFounders.NONE);
    }

    @Test
    void freshReportHasANewReading() {
        fillQuota();
        assertThat(readAtOnce().level(Check.SPACE)).isPresent();
        disk = () -> Stored.UNKNOWN;
        assertThat(readAtOnce().findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 99})
    void faultShowsWithinASecondWithoutARequest(int startMillis) {
        loops.runFor(Duration.ofMillis(startMillis));
        checkup.tick(0, () -> {});
        readings.removeFirst().run();

        fillQuota();
        loops.runFor(Duration.ofSeconds(1));
        readings.removeFirst().run();
        loops.runFor(Duration.ZERO);

        assertThat(checkup.latest().level(Check.SPACE)).isPresent();
    }

    @Test
    void ticksFallOnTheGrid() {
        List<Long> ticksMillis = new ArrayList<>();
        loops.runFor(Duration.ofMillis(37));

        checkup.tick(0, () -> ticksMillis.add(loops.clock().nanos() / 1_000_000));
        loops.runFor(Duration.ofMillis(300));

        assertThat(ticksMillis).containsExactly(37L, 100L, 200L, 300L);
    }

    @Test
    void failedReadingLeavesTheLastOne() {
        fillQuota();
        Report before = readAtOnce();
        disk = () -> {
            throw new IllegalStateException("closed");
        };
        assertThat(readAtOnce()).isEqualTo(before);
    }

    @Test
    void hangingDiskDelaysOneReportAndTakesOneThread() {
        checkup.tick(0, () -> {});
        CompletableFuture<Report> first = checkup.fresh();
        loops.runFor(Checkup.PATIENCE.plusMillis(1));
        assertThat(first).isDone();

        member.pause = Duration.ofSeconds(1);
        loops.runFor(Duration.ofSeconds(1));
        assertThat(checkup.latest().level(Check.PAUSES)).isPresent();
        loops.runFor(Duration.ofMinutes(1));
        assertThat(readings).hasSize(1);
    }
}
