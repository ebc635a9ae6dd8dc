// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionSetup;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program restarts with other options than before, with its state in memory or on disk: ADR 28. */
@Tag("slow")
class ChangedProgramTest {
    private static final SessionLimits ONE = SessionLimits.DEFAULT.withCountMax(1);
    private static final SessionResult<Integer> EXPIRED = new SessionResult.Expired<>(false);
    /** This bare command looks like a plain one. */
    private static final String AMBIGUOUS = "\1a";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lowerLimitsHoldFromTheNextSessionOn(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk).withSessions(SessionLimits.DEFAULT).start(1, 2, 3);
        Session<Integer> first = program.open(1);
        program.open(1);
        program.call(first, 1, "a");

        program.withSessions(ONE).restart(2);
        program.call(first, 1, "b");
        program.open(2);

        assertThat(program.call(first, 1, "c")).isEqualTo(EXPIRED);
        program.withSessions(SessionLimits.DEFAULT).restart(1, 2, 3);
        program.assertAllHave("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesOfTheLastReleaseKeepTheLimitsThatTheyHad(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk).withSessions(SessionLimits.DEFAULT.withCountMax(2))
                .start(1, 2, 3);
        List<Long> sessions = Stream
                .generate(() -> program.write(1, new SessionCommand.Open(1)).index())
                .limit(3).toList();
        try (LogLines log = new LogLines()) {
            for (int i = 0; i < 3; i++) {
                program.write(1,
                        new SessionCommand.Call(sessions.get(i), 1, 1, 1, Bytes.utf8("call " + i)));
            }
            program.assertAllHave("call 1", "call 2");
            assertThat(log.beginningWith("calls of an earlier release have expired")).hasSize(3);
        }

        program.withSessions(ONE).restart(1, 2);
        program.hosts.wipe(3);
        program.withSessions(SessionLimits.DEFAULT).start(3);

        program.assertAllHave("call 1", "call 2");
    }

    @Test
    void othersRepairAMemberThatHasReplayedWithTheWrongLimits() throws IOException {
        Program program = new Program(false).withSessions(SessionLimits.DEFAULT).start(1, 2)
                .withSessions(ONE).start(3);
        long session = program.write(1, new SessionCommand.Open(1)).index();
        program.write(1, new SessionCommand.Open(1));
        try (LogLines log = new LogLines()) {
            program.write(1, new SessionCommand.Call(session, 1, 1, 1, Bytes.utf8("a")));
            program.hosts.pause();
            assertThat(log.beginningWith("calls of an earlier release have expired")).hasSize(1);
        }
        assertThat(program.lines(3)).isEmpty();

        program.hosts.stop(3, 1);
        program.hosts.host(3).discard(1);
        program.hosts.host(3).start(program.config(GroupStart.JOIN, 1, 2, 3),
                program.withSessions(SessionLimits.DEFAULT).machine(3));

        program.assertAllHave("a");
    }

    @Test
    void memberThatMissedTheLimitsInAnUpgradeDoesNotDiffer() throws IOException {
        Program program = new Program(true).withSessions(SessionLimits.DEFAULT).start(1, 2, 3);
        program.call(program.open(1), 1, "a");
        program.hosts.pause();
        stopWithoutLimits(program, 3);

        program.hosts.host(3).start(program.config(GroupStart.NEW, 1, 2, 3), program.machine(3));
        var atOnce = program.cluster.result(program.node(3).compareMembers(Hosts.WHILE));
        program.hosts.pause();
        var later = program.cluster.result(program.node(1).compareMembers(Hosts.WHILE));

        assertThat(atOnce.differing()).isEmpty();
        assertThat(later.differing()).isEmpty();
        assertThat(later.missing()).isEmpty();
    }

    /* Release 0.3.0 has no rows for the limits. */
    private static void stopWithoutLimits(Program program, long id) throws IOException {
        program.cluster.result(program.node(id).takeSnapshot());
        program.hosts.stop(id, 1);
        DiskJournal old = new DiskJournal(program.cluster.disk(id));
        old.recover();
        old.rows.keySet().removeIf(key -> key.longAt(0) == -1);
        old.snapshot().persist();
    }

    @Test
    void idleUpgradeLogsTheLimitsBeforeTheFirstCall() throws IOException {
        Program program = new Program(true).withSessions(SessionLimits.DEFAULT).start(1, 2, 3);
        Session<Integer> first = program.open(1);
        Session<Integer> second = program.open(1);
        program.hosts.pause();
        for (long id = 1; id <= 3; id++) {
            stopWithoutLimits(program, id);
        }
        program.start(1, 2).withSessions(ONE).start(3);

        program.call(first, 1, "a");
        program.call(second, 1, "b");

        program.assertAllHave("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionsAreAddedInARollingUpgrade(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk);
        program.options = group -> group.catchUpEntries(0);
        program.start(1, 2, 3).write(1, Bytes.utf8(AMBIGUOUS));
        program.cluster.result(program.node(1).takeSnapshot());

        addSessions(program, 1, 2);
        assertThat(program.cluster.result(Session.open(program.sessions(1))))
                .isInstanceOfSatisfying(SessionOpening.Refused.class,
                        refused -> assertThat(refused.reason())
                                .isEqualTo(DropReason.OLDER_VERSION));
        program.write(1, SessionStateMachine.plain(Bytes.utf8("new")));
        program.write(3, Bytes.utf8("old"));
        addSessions(program, 3);
        Session<Integer> session = program.open(1);
        program.call(session, 1, "call");
        program.cluster.result(program.node(1).takeSnapshot());
        program.restart(1, 2, 3);

        assertThat(program.call(session, 1, "again")).isEqualTo(new SessionResult.Applied<>(5));
        program.assertAllHave(AMBIGUOUS, "new", "old", "call", "again");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startThatWouldMisreadTheCommandsIsRefused(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk).start(1, 2, 3);
        program.write(1, Bytes.utf8(AMBIGUOUS));

        assertThatIllegalArgumentException().isThrownBy(() -> program.withSessions(ONE).restart(1))
                .withMessageContaining("use SessionStateMachine.addedInVersion");
        addSessions(program, 1, 2, 3);
        program.open(1);
        program.assertAllHave(AMBIGUOUS);
        program.wrapper = machine -> machine;
        assertThatIllegalArgumentException().isThrownBy(() -> program.restart(1))
                .withMessageContaining("added later");
        addSessions(program, 1);
        program.assertAllHave(AMBIGUOUS);
    }

    @Test
    void logOfTheLastReleaseShowsThatItsGroupHadNoSessions() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        program.writeUnstamped(Bytes.utf8("a"));

        assertThatIllegalArgumentException().isThrownBy(() -> program.withSessions(ONE).restart(1))
                .withMessageContaining("use SessionStateMachine.addedInVersion");
        addSessions(program, 1);
        program.assertAllHave("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyMemberWithTheProgramBeforeTheSessionsStops(boolean getsSnapshot) throws IOException {
        Program program = new Program(false);
        program.options = group -> group.catchUpEntries(0).snapshotCount(getsSnapshot ? 1 : 1_000);
        addSessions(program.start(1, 2, 3), 1, 2, 3);
        program.call(program.open(1), 1, "a");
        program.hosts.pause();

        program.hosts.wipe(3);
        program.wrapper = machine -> machine;
        program.start(3).hosts.pause();

        assertThat(program.problem(3, GroupProblem.FAILED))
                .contains("sessions that were added later");
        assertThat(program.lines(3)).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> program.node(3).propose(SessionSetup.MARK).join())
                .withMessageContaining("reserved");
        addSessions(program, 3);
        program.assertAllHave("a");
    }

    @Test
    void sessionOfAnEarlierClusterDoesNotTakeOverANewOne() throws IOException {
        Program program = new Program(false).withSessions(ONE).start(1, 2, 3);
        Session<Integer> old = program.open(1);
        for (long id = 1; id <= 3; id++) {
            program.hosts.crash(id);
        }
        program.cluster.disks.clear();
        for (long id = 1; id <= 3; id++) {
            program.hosts.open(id);
        }
        Session<Integer> fresh = program.start(1, 2, 3).open(1);
        program.call(fresh, 1, "a");

        assertThat(old.id()).isEqualTo(fresh.id());
        assertThat(program.call(old, 1, "old")).isEqualTo(EXPIRED);
        assertThat(program.call(fresh, 1, "b")).isEqualTo(new SessionResult.Applied<>(2));
    }

    @Test
    void callWaitsUntilAllKnowItsVersion() throws IOException {
        Program program = new Program(false).withSessions(ONE).start(1, 2, 3);
        SessionCall<Integer> call = program.open(1).call(Bytes.utf8("new"), 2);
        for (long id = 1; id <= 3; id++) {
            assertThat(program.cluster.result(call.propose(program.sessions(1))))
                    .isInstanceOf(SessionResult.Refused.class);
            program.cluster.versions.put(id, 2);
            program.restart(id);
        }

        assertThat(program.cluster.result(call.propose(program.sessions(1))))
                .isEqualTo(new SessionResult.Applied<>(1));
    }

    /* A member that has not introduced itself counts as one of version 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addedSessionsGoOnWithoutAMember(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk);
        addSessions(program.start(1, 2, 3), 1, 2, 3);
        Session<Integer> session = program.open(1);
        program.cluster.result(program.node(1).takeSnapshot());

        program.hosts.crash(3);
        program.restart(1, 2);

        assertThat(program.call(session, 1, "a")).isEqualTo(new SessionResult.Applied<>(1));
    }

    private static void addSessions(Program program, long... ids) throws IOException {
        program.wrapper = machine -> SessionStateMachineTest.machine(machine, ONE)
                .addedInVersion(2);
        for (long id : ids) {
            program.cluster.versions.put(id, 2);
            program.restart(id);
        }
    }
}
