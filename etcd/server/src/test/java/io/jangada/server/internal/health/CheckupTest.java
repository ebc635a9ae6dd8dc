// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.internal.health.Checkup.Reader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    private final TestLinks links = new TestLinks();
    private final PeerTrials trials = new PeerTrials(loop, loops.clock(), links);
    private long applied;
    private final Checkup checkup = new Checkup(loop, loops.clock(), readings::add,
            () -> disk.get(), () -> applied, stored -> {
                member.store = stored.store();
                member.peers = List.of(new PeerFacts("m2", "", 0, trials.failure(TestLinks.FIRST)));
                return member.facts();
            }, trials, Report.empty(1));

    /** Lets time pass with a quick disk and healthy peers, and returns the number of readings. */
    private int run(Duration span) {
        int count = 0;
        for (long tick = 0; tick < span.dividedBy(History.TICK); tick++) {
            loops.runFor(History.TICK);
            for (; !readings.isEmpty(); count++) {
                readings.removeFirst().run();
            }
            links.begun.forEach(trial -> trial.complete(Optional.empty()));
        }
        return count;
    }

    private Report readAtOnce() {
        CompletableFuture<Report> report = checkup.fresh();
        loops.runFor(Duration.ofMillis(1));
        readings.removeFirst().run();
        loops.runFor(Duration.ofMillis(1));
        assertThat(report).isDone();
        return report.join();
    }

    private void fillQuota() {
        applied++;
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

        assertThat(checkup.latest(Reader.METRICS).level(Check.SPACE)).isPresent();
    }

    @Test
    void idleMemberReadsEveryFiveSecondsButObservesEverySecond() {
        checkup.tick(0, () -> {});
        assertThat(run(Duration.ofSeconds(20))).isEqualTo(5);

        member.pause = Duration.ofSeconds(1);
        assertThat(run(Duration.ofSeconds(1))).isZero();

        assertThat(checkup.latest(Reader.METRICS).level(Check.PAUSES)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"CONSOLE, 12", "METRICS, 2"})
    void readerKeepsTheReadingAndTheTrialsRecent(Reader reader, int trialCount) {
        checkup.tick(0, () -> {});
        run(Duration.ofSeconds(1));

        for (int second = 0; second < 120; second++) {
            var _ = checkup.latest(reader);
            assertThat(run(Duration.ofSeconds(1))).isOne();
        }

        assertThat(links.begun).hasSize(trialCount);
    }

    @Test
    void consoleGetsNoVerdictFromOldTrials() {
        checkup.tick(0, () -> {});
        run(Duration.ofMinutes(1));
        assertThat(checkup.latestToShow()).isEmpty();

        run(Duration.ofSeconds(1)); // The next report has the new trials.
        for (int second = 0; second < 30; second++) {
            run(Duration.ofSeconds(1));
            assertThat(checkup.latestToShow()).isPresent();
        }
    }

    @Test
    void consoleGetsFindingsHoweverOldTheTrialsAre() {
        checkup.tick(0, () -> {});
        fillQuota();
        run(Duration.ofMinutes(1));

        assertThat(checkup.latestToShow()).isPresent();
    }

    @Test
    void freshReportWaitsForNewTrialsIfTheLastAreOld() {
        loops.runFor(Duration.ofSeconds(10));
        CompletableFuture<Report> report = checkup.fresh();
        loops.runFor(Duration.ofSeconds(1));

        for (int attempt = 0; attempt < 2; attempt++) {
            links.end("refused");
            loops.runFor(Duration.ofMillis(1));
        }
        readings.removeFirst().run();
        loops.runFor(Duration.ofMillis(1));

        assertThat(report).isCompletedWithValueMatching(one -> one.level(Check.PEERS).isPresent());
    }

    @Test
    void firstReportNamesAHangingPeerEvenIfTheDiskHangsToo() {
        loops.runFor(Duration.ofSeconds(10));
        CompletableFuture<Report> report = checkup.fresh();

        loops.runFor(PeerTrials.PATIENCE.plus(Checkup.PATIENCE).plusMillis(1));

        assertThat(report).isDone();
        assertThat(report.join().findings()).extracting(Finding::text).singleElement().asString()
                .endsWith("to m2 has not finished within 2 s");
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
        assertThat(checkup.latest(Reader.METRICS).level(Check.PAUSES)).isPresent();
        loops.runFor(Duration.ofMinutes(1));
        assertThat(readings).hasSize(1);
    }
}
