// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.Reminders.Kind.MEMORY;
import static io.jangada.raftnode.Reminders.Kind.STAGED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers as a part of the state, in each kind of state machine. */
class TimersTest {

    @ParameterizedTest
    @EnumSource
    void timersFireOnceInOrderAndAlikeOnAllMembers(Reminders.Kind kind) throws IOException {
        Reminders program = new Reminders(kind).start();
        program.call(2, "set late 3000");
        program.call(3, "set moved 100");
        program.call(1, "set cancelled 500");
        program.call(1, "set first 1000");
        program.call(1, "set second 1000");
        program.call(2, "set moved 2000");
        program.call(2, "cancel cancelled");
        program.call(2, "cancel unknown");

        program.runFor(10_000);

        assertThat(program.fired(1)).containsExactly("first", "second", "moved", "late");
        assertThat(program.lines(2)).isEqualTo(program.lines(1)).isEqualTo(program.lines(3));
        assertThat(program.lines(1)).map(line -> Long.valueOf(line.split(" ", -1)[2]))
                .as("the indexes").isSorted().doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void timerIsNeitherEarlyNorLateAfterAnIdleTime(long proposer) throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "time");
        program.runFor(20_050);

        program.call(proposer, "set a 2500");

        assertThat(program.millisUntilFired(1, "a")).isBetween(2_500L, 2_510L);
    }

    @Test
    void delaysOutOfRangeAreClamped() throws IOException {
        Reminders program = new Reminders(MEMORY).start();

        program.call(1, "set never " + Long.MAX_VALUE);
        program.call(1, "set now " + Long.MIN_VALUE);
        program.runFor(5_000);

        assertThat(program.fired(1)).containsExactly("now");
    }

    @ParameterizedTest
    @EnumSource
    void timersSurviveSnapshotsAndRestarts(Reminders.Kind kind) throws IOException {
        Reminders program = new Reminders(kind).start();
        program.call(1, "set fired 100");
        program.call(1, "set saved 20000");
        program.runFor(5_000);
        for (long id = 1; id <= 3; id++) {
            program.cluster.result(program.node(id).takeSnapshot());
        }
        program.call(1, "set logged 20000");

        program.crashAndRestart(1, 2, 3);

        assertThat(program.millisUntilFired(2, "saved")).isBetween(15_000L, 20_000L);
        program.runFor(10_000);
        assertThat(program.fired(1)).containsExactly("fired", "saved", "logged");
        assertThat(program.lines(2)).isEqualTo(program.lines(1)).isEqualTo(program.lines(3));
    }

    @ParameterizedTest
    @EnumSource
    void leadersSnapshotReplacesTheTimers(Reminders.Kind kind) throws IOException {
        Reminders program = new Reminders(kind).start();
        program.call(1, "set cancelled 30000");
        program.runFor(500);
        program.cluster.hub.isolate(3);
        program.call(1, "cancel cancelled");
        program.call(1, "set sent 40000");
        program.runFor(10_000);
        program.cluster.result(program.node(1).takeSnapshot());
        assertThat(program.node(1).status().firstIndex())
                .isGreaterThan(program.node(3).status().last().index() + 1);

        program.cluster.hub.heal();
        program.runFor(5_000);
        program.cluster.succeed(program.node(1).transferLeadership(3));
        program.runFor(40_000);

        assertThat(program.fired(3)).containsExactly("sent");
        assertThat(program.lines(3)).isEqualTo(program.lines(1));
    }

    @ParameterizedTest
    @EnumSource
    void exportKeepsTheTimersWithTheirRemainingTime(Reminders.Kind kind) throws IOException {
        Reminders program = new Reminders(kind).start();
        long token = program.call(1, "set a 10000");
        program.runFor(4_000);
        program.call(1, "nothing");
        Path export = Path.of("/backup/export");
        program.cluster.result(program.node(1).export(export));
        Hosts other = new Hosts(0);
        other.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/member"));
        RaftHost host = other.open(1);
        other.cluster.disk(1).putBack(export, program.cluster.disk(1));
        var lines = new AtomicReference<List<String>>();

        host.startFrom(export, program.config(1), Reminders
                .withSessions(Reminders.machine(kind, other.cluster.disk(1), lines::set)));

        other.cluster.loops.runFor(Duration.ofSeconds(6));
        assertThat(lines.get()).isEmpty();
        other.cluster.loops.runFor(Duration.ofSeconds(3));
        assertThat(lines.get()).singleElement().satisfies(
                line -> assertThat(Long.valueOf(line.split(" ", -1)[2])).isGreaterThan(token));
    }

    @Test
    void manyDueTimersAllFire() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        for (int i = 0; i < 2_500; i++) {
            var _ = program.node(1).propose(Bytes.utf8("set " + i + " 1000"));
        }

        assertThat(program.millisUntilFired(1, "2499")).isLessThan(1_050);
        assertThat(program.fired(1)).hasSize(2_500).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void skippingTheEntryOfAFailingTimerDropsOnlyThatTimer(Reminders.Kind kind) throws IOException {
        Reminders program = new Reminders(kind).start();
        program.call(1, "set fail 1000");
        program.call(1, "set innocent 1000");
        long term = program.node(1).status().term();
        program.runFor(2_000);
        assertThat(program.node(1).status().stopped()).isTrue();
        long index = program.node(1).status().last().index() - 1;
        assertThat(program.node(1).details().problems().getFirst().explanation())
                .contains("index=" + index + " term=" + term);

        program.options = builder -> builder.skippedEntries(Set.of(new EntryId(term, index)));
        program.crashAndRestart(1, 2, 3);
        program.runFor(10_000);

        assertThat(program.fired(1)).containsExactly("innocent").isEqualTo(program.fired(2));
        assertThat(program.node(1).status().stopped()).isFalse();
    }

    @Test
    void groupWithoutTimeLogsAndStoresNothingMore() throws IOException {
        Reminders program = new Reminders(STAGED);
        List<DiskJournal> journals = new ArrayList<>();
        program.wrapper = machine -> {
            journals.add(((Reminders.Staged) machine).journal());
            return Reminders.withSessions(machine);
        };
        program.start();
        long first = program.call(1, "signal a");

        program.runFor(5_000);

        assertThat(program.call(2, "nothing")).as("after the opening of a session")
                .isEqualTo(first + 2);
        assertThat(journals.getFirst().rows.keySet()).as("rows of sessions only").isNotEmpty()
                .allMatch(key -> key.size() % Long.BYTES == 0);
    }

    @Test
    void leaderWhoseStateHangsLeavesTheTimersToAnother() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "set a 5000");

        var hung = program.node(1).read(Consistency.atLeast(1),
                () -> program.millisUntilFired(2, "a"));

        assertThat(program.cluster.result(hung)).isInstanceOfSatisfying(QueryResult.Answered.class,
                answered -> assertThat((Long) answered.value()).isLessThan(20_000));
    }

    @Test
    void machineInsideTheSessionsKnowsItsLastCommand() throws IOException {
        Reminders program = new Reminders(MEMORY);
        List<StateMachine<Long>> machines = new ArrayList<>();
        program.wrapper = machine -> {
            machines.add(machine);
            return Reminders.withSessions(machine);
        };

        long index = program.start().call(1, "nothing");

        try (StateSnapshot state = machines.getFirst().snapshot()) {
            assertThat(state.at().index()).isEqualTo(index);
        }
    }

    /* Kotlin's "by" forwards only abstract methods, and a lambda needs exactly one. */
    @Test
    void applyWithoutAContextStaysAbstract() throws NoSuchMethodException {
        assertThat(List.of(MemoryState.class.getMethod("apply", Bytes.class),
                DirectoryState.class.getMethod("apply", Bytes.class),
                StagedStateMachine.class.getMethod("stage", Command.class)))
                .noneMatch(Method::isDefault);
    }

    @Test
    void groupWithAFarTimerSleeps() throws IOException {
        Reminders program = new Reminders(MEMORY).sleepy();
        long index = program.call(1, "set far 1800000");
        long asleepCount = 0;

        for (int second = 0; second < 600; second++) {
            program.runFor(1_000);
            asleepCount += program.node(1).running().group().status().isAsleep() ? 1 : 0;
        }

        assertThat(asleepCount).isGreaterThan(590);
        assertThat(program.node(1).status().applied() - index).isBetween(3L, 15L);
        assertThat(program.millisUntilFired(1, "far")).isBetween(1_200_000L, 1_200_100L);
    }

    @Test
    void frequentFailoversDoNotStarveALongTimer() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.call(1, "set long 300000");
        long begin = program.nowMillis();

        while (program.fired(1).isEmpty() && program.nowMillis() - begin < 900_000) {
            program.runFor(20_000);
            program.crashAndRestart(program.leader());
            program.runFor(1);
        }

        assertThat(program.nowMillis() - begin).isBetween(300_000L, 600_000L);
    }

    @Test
    void groupWithoutSessionsTakesUpTimersInARollingUpgrade() throws IOException {
        Reminders program = new Reminders(MEMORY);
        program.wrapper = _ -> new MemoryStateMachine<>(new Program.Lines(new ArrayList<>()));
        for (long id = 1; id <= 3; id++) {
            program.cluster.versions.put(id, 1);
        }
        program.crashAndRestart(1, 2, 3);
        program.cluster.succeed(program.node(program.leader()).propose(Bytes.utf8("nothing")));
        program.wrapper = machine -> Reminders.withSessions(machine).addedInVersion(2);
        program.cluster.versions.putAll(Map.of(1L, 2, 2L, 2));
        program.crashAndRestart(1);
        program.hosts.pause();
        program.crashAndRestart(2);
        program.hosts.pause();
        program.cluster.result(program.node(1).transferLeadership(1));
        program.cluster.succeed(program.node(1).propose(Bytes.utf8("set a 100")));

        program.hosts.pause();
        assertThat(program.fired(1)).isEmpty();
        assertThat(program.node(3).status().stopped()).isFalse();

        program.cluster.versions.put(3L, 2);
        program.crashAndRestart(3);
        program.hosts.pause();
        assertThat(program.fired(3)).containsExactly("a").isEqualTo(program.fired(1));
    }

    @Test
    void leaderLogsNoTimeBesideRelease070() throws IOException {
        Reminders program = new Reminders(MEMORY).start();
        program.cluster.peers(3).changesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof PeerMessage.Introduction own ? asOf070(own) : note;
        program.hosts.pause();

        try (LogLines log = new LogLines()) {
            long index = program.call(1, "set a 100");
            program.hosts.pause();
            assertThat(program.node(1).status().last().index()).isEqualTo(index);
            assertThat(log.beginningWith("the group's time stands still")).hasSize(1);
        }

        program.cluster.peers(3).changesNote = note -> note;
        assertThat(program.millisUntilFired(3, "a")).isLessThan(5_000);
    }

    private static Bytes asOf070(PeerMessage.Introduction own) {
        return new PeerMessage.Introduction(own.report(), own.addresses(), own.programVersion(),
                own.fullDisks(), own.wallMillis(), own.skips(), own.keepsUp(), own.isLazy(),
                own.stalls(), ProtocolVersion.OLDEST).encode();
    }

    @ParameterizedTest
    @EnumSource
    void stateThatNeedsAContextDoesNotStartWithoutSessions(Reminders.Kind kind) throws IOException {
        Reminders program = new Reminders(kind);
        program.wrapper = machine -> machine;

        assertThatIllegalArgumentException().isThrownBy(() -> program.start(1))
                .withMessageContaining("pass its state machine directly to a SessionStateMachine");

        program.wrapper = Reminders::withSessions;
        assertThat(program.start().call(1, "time")).isZero();
    }

    @Test
    void wrapperThatDropsTheContextDoesNotStart() throws IOException {
        Reminders program = new Reminders(MEMORY);
        program.wrapper = machine -> Reminders.withSessions(new BatchesOnly(machine));

        assertThatIllegalArgumentException().isThrownBy(() -> program.start(1))
                .withMessageContaining("put any state machine of your own around that one");
    }

    private record BatchesOnly(StateMachine<Long> machine) implements StateMachine<Long> {
        @Override
        public boolean isPersistent() {
            return machine.isPersistent();
        }

        @Override
        public AppliedState recover() throws IOException {
            return machine.recover();
        }

        @Override
        public void initialize(AppliedState first) throws IOException {
            machine.initialize(first);
        }

        @Override
        public List<Long> apply(List<Command> batch) {
            return machine.apply(batch);
        }

        @Override
        public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
            machine.applyConfChange(id, change, result);
        }

        @Override
        public StateSnapshot snapshot() {
            return machine.snapshot();
        }

        @Override
        public void restore(AppliedState at, InputStream in) throws IOException {
            machine.restore(at, in);
        }
    }
}
