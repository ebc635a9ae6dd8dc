// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.Reminders.Kind.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.jangada.network.Courier;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the group's time counts, and what it does not. */
class GroupTimeTest {
    private static final long OUTAGE_MILLIS = 60_000;
    /** The leader notices an outage within this time. */
    private static final long NOTICE_MILLIS = 750;

    /** Each keeps the group from answering a command. */
    enum Outage {
        PAUSED_PROCESSES, HUNG_DISKS, HUNG_STATES, FULL_DISK, PARTITION
    }

    @Test
    void timeBeginsAtItsFirstUseAndFollowsTheMonotonicClock() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        assertThat(program.call(1, "time")).isZero();

        program.runFor(7_000);
        program.cluster.loops.suspend(Duration.ofDays(3)); // Only the wall clock moves.
        program.runFor(3_000);

        assertThat(program.node(2).propose(Bytes.utf8("time"))).satisfies(
                proposed -> assertThat(program.cluster.result(proposed))
                        .extracting("result.result").isEqualTo(10_000L));
    }

    @Test
    void sleepCounts() throws IOException {
        Reminders program = new Reminders(MEMORY).sleepy();
        program.call(1, "time");

        program.runFor(300_000);

        assertThat(program.node(1).running().group().status().isAsleep()).isTrue();
        assertThat(program.call(2, "time")).isEqualTo(300_000);
    }

    static Stream<Arguments> outages() {
        return Stream.of(Outage.values())
                .flatMap(outage -> Stream.of(arguments(outage, false), arguments(outage, true)));
    }

    @ParameterizedTest
    @MethodSource("outages")
    void outageDoesNotCount(Outage outage, boolean sleeps) throws IOException {
        Reminders program = sleeps ? new Reminders(MEMORY).sleepy() : new Reminders(MEMORY).start();
        program.call(1, "set lock 3000");
        program.runFor(1_000);
        long before = program.call(1, "time");
        program.runFor(300);

        set(program, outage, true);
        var _ = program.node(1).propose(Bytes.utf8("nothing"));
        program.runFor(OUTAGE_MILLIS);
        set(program, outage, false);

        assertThat(program.call(1, "time") - before).isLessThanOrEqualTo(300 + NOTICE_MILLIS);
        assertThat(program.fired(1)).isEmpty();
        assertThat(program.millisUntilFired(1, "lock")).as("the time goes on").isLessThan(6_000);
    }

    private static void set(Reminders program, Outage outage, boolean isOn) {
        for (long id = 1; id <= 3; id++) {
            switch (outage) {
                case PAUSED_PROCESSES -> program.cluster.stalls.pause(id, isOn);
                case HUNG_DISKS -> {
                    if (isOn) {
                        program.cluster.stalls.stallLog(id);
                    } else {
                        program.cluster.stalls.resumeLog(id);
                    }
                }
                case HUNG_STATES -> program.cluster.stalls.stallApplies(id, isOn);
                case FULL_DISK -> program.node(id).stateFull(isOn);
                case PARTITION -> {
                    if (isOn) {
                        program.cluster.hub.isolate(id);
                    } else {
                        program.cluster.hub.heal();
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pauseOfAnIdleGroupDoesNotCount(boolean sleeps) throws IOException {
        Reminders program = sleeps ? new Reminders(MEMORY).sleepy() : new Reminders(MEMORY).start();
        program.call(1, "time");
        program.runFor(20_000);

        set(program, Outage.PAUSED_PROCESSES, true);
        program.runFor(OUTAGE_MILLIS);
        set(program, Outage.PAUSED_PROCESSES, false);

        assertThat(program.call(1, "time")).isBetween(19_000L, 20_000L + NOTICE_MILLIS);
    }

    @Test
    void partitionThatTheLeaderSurvivesDoesNotCount() throws IOException {
        Reminders program = new Reminders(MEMORY);
        program.options = builder -> builder.electionTimeoutTicks(100);
        program.start().call(1, "time");
        long term = program.node(1).status().term();

        program.cluster.hub.isolate(1);
        program.runFor(9_000);
        program.cluster.hub.heal();

        assertThat(program.call(1, "time")).isLessThanOrEqualTo(5_000);
        assertThat(program.node(1).status().term()).isEqualTo(term);
    }

    @Test
    void steadyDelayLetsLittleTimePassBeforeAResult() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "time");
        for (long millis = 100; millis <= 1_000; millis += 100) { // All at once, it would look like a partition.
            program.cluster.courier = delayedBy(program, millis);
            program.runFor(2_000);
        }
        Runnable load = () -> {
            var _ = program.node(1).propose(Bytes.utf8("nothing"));
            program.runFor(20);
        };
        for (int i = 0; i < 200; i++) {
            load.run();
        }

        var first = program.group(1).callAsync("time");
        while (!first.isDone()) {
            load.run();
        }

        assertThat(program.call(1, "time") - first.join()).isBetween(1L, 1_100L);
    }

    private static Courier delayedBy(Reminders program, long millis) {
        EventLoop links = program.cluster.loops.loop("slow", thrown -> fail(thrown));
        return (_, deliver, _) -> links.schedule(deliver, Duration.ofMillis(millis).toNanos());
    }

    @Test
    void timerThatATimerSetsGetsNoTimeFromBeforeItsEntry() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "set again 500");
        program.runFor(450);
        program.cluster.stalls.stallApplies(1, true);
        program.runFor(450);
        program.cluster.stalls.stallApplies(1, false);
        program.millisUntilFired(1, "again");

        assertThat(program.millisUntilFired(1, "next")).isBetween(5_000L, 5_010L);
    }

    @Test
    void lossOfAMinorityCounts() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "time");

        program.hosts.crash(3);
        program.runFor(10_000);

        assertThat(program.call(1, "time")).isEqualTo(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void transferLosesNoTime(long asked) throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "time");
        program.runFor(30_000);

        program.cluster.succeed(program.node(asked).transferLeadership(2));

        assertThat(program.call(2, "time")).isEqualTo(30_000);
    }

    @Test
    void newLeaderGivesClientsAnElectionTimeoutToReturn() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "time");
        program.runFor(1_000);
        long before = program.call(1, "time");

        program.hosts.crash(1);
        long leader = program.leader();
        program.runFor(3_000);

        assertThat(program.call(leader, "time") - before).isBetween(1_900L, 2_000L);
    }

    @Test
    void slowCommitsSlowTheTimeDownButDoNotStopIt() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "set a 5000");
        program.cluster.courier = delayedBy(program, 400);

        assertThat(program.millisUntilFired(1, "a")).isBetween(5_000L, 15_000L);
    }
}
