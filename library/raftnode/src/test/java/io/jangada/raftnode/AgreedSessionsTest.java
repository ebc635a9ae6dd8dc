// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.sessions.OpenCalls;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.raftnode.sessions.SessionSetup;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log says whether a group has sessions, whatever wraps them: ADR 33. Each test follows the advice that it gets. */
@Tag("slow")
class AgreedSessionsTest {
    private static final SessionLimits MANY = SessionLimits.DEFAULT;
    private static final Bytes A = Bytes.utf8("a");
    /** That command in the log of a group with sessions. */
    private static final Bytes PLAIN = new SessionCommand.Plain(A).encode();

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void wrapperChangesNothing(boolean isOnDisk, boolean isCompacted) throws IOException {
        Program program = wrap(program(isOnDisk).withSessions(MANY)).start(1, 2, 3);
        Session<Integer> first = program.open(1);
        program.open(1);
        program.call(first, 1, "a");
        if (isCompacted) {
            program.takeSnapshots(1, 2, 3);
        }

        wrap(program.withSessions(MANY.withCountMax(1))).restart(1, 2, 3);
        program.call(first, 1, "b");
        program.withSessions(MANY).restart(1, 2, 3);
        program.call(first, 1, "c");
        wrap(program).restart(1, 2, 3);

        program.assertAllHave("a", "b", "c");
    }

    @Test
    void addedSessionsWorkBehindAWrapper() throws IOException {
        Program program = program(false).start(1, 2, 3);
        program.write(1, Bytes.utf8("a"));

        wrap(withAddedSessions(program)).restart(1, 2, 3);
        program.call(program.open(1), 1, "b");

        program.assertAllHave("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void sessionsFromTheStartStay(boolean isOnDisk, boolean isCompacted) throws IOException {
        Program program = wrap(program(isOnDisk).withSessions(MANY)).start(1, 2, 3);
        program.write(1, A);
        program.hosts.pause();
        if (isCompacted) {
            program.takeSnapshots(1);
        }

        assertRefused(withAddedSessions(program), "without addedInVersion");
        program.wrapper = GuardedMachine::new;
        assertRefused(program, "keep using a SessionStateMachine");
        program.withSessions(MANY).restart(1, 2, 3);

        program.assertAllHave("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyMemberWithoutTheSessionsStops(boolean isCompacted) throws IOException {
        Program program = program(false).withSessions(MANY).start(1, 2, 3);
        program.write(1, A);
        if (isCompacted) {
            program.takeSnapshots(1, 2, 3);
        }

        program.hosts.wipe(3);
        program.wrapper = machine -> machine;
        program.start(3).hosts.pause();

        assertThat(program.problem(3, GroupProblem.FAILED))
                .contains("keep using a SessionStateMachine");
        assertThat(program.lines(3)).isEmpty();
        program.withSessions(MANY).restart(3);
        program.assertAllHave("a");
    }

    @Test
    void commandOfAMemberWithTheWrongProgramStopsNoOther() throws IOException {
        Program program = withAddedSessions(program(false)).withSessions(MANY);
        program.restart(1, 2);
        program.wrapper = machine -> machine;
        program.restart(3);
        program.writeUnstamped(PLAIN);

        assertThat(program.cluster.result(program.node(3).propose(Bytes.utf8("bare"), 2)))
                .isInstanceOf(ProposalResult.Applied.class);
        program.write(1, A);
        program.withSessions(MANY).restart(1, 2, 3);

        program.assertAllHave("a", "a");
    }

    @Test
    void wrapperThatAnswersIsPersistentItselfIsRefused() throws IOException {
        Program program = program(false).withSessions(MANY);
        program.wrapper = program.wrapper.andThen(inner -> proxy((_, method,
                arguments) -> method.getName().equals("isPersistent")
                        ? false
                        : method.invoke(inner, arguments)));

        assertThatIllegalStateException().isThrownBy(() -> program.start(1))
                .withMessageContaining("delegate every isPersistent call");
        wrap(program.withSessions(MANY)).start(1, 2, 3).write(1, A);

        program.assertAllHave("a");
    }

    @Test
    void wrapperWithItsOwnThreadStopsAtItsFirstCommand() throws IOException {
        Program program = program(false).withSessions(MANY).start(1, 2);
        program.wrapper = program.wrapper.andThen(inner -> proxy((_, method, arguments) -> {
            var call = new FutureTask<>(() -> method.invoke(inner, arguments));
            new Thread(call).start();
            return call.get();
        }));
        program.start(3);

        assertThat(Session.open(program.sessions(3))).isCompletedExceptionally();
        program.writeUnstamped(PLAIN);

        assertThat(program.problem(3, GroupProblem.FAILED)).contains("on the calling thread");
        wrap(program.withSessions(MANY)).restart(3);
        program.assertAllHave("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callsRefuteTheFileOfAReleaseThatSawOnlyTheWrapper(boolean isWrapped) throws IOException {
        Program program = ofEarlierRelease("1.bare");
        long session = program.writeUnstamped(new SessionCommand.Open(1).encode());
        program.writeUnstamped(new SessionCommand.Call(session, 1, 1, 1, Bytes.utf8("a")).encode());

        assertRefused(withAddedSessions(program), "without addedInVersion");
        program.withSessions(MANY);
        (isWrapped ? wrap(program) : program).restart(1, 2, 3);

        program.assertAllHave("a");
    }

    @Test
    void callWithARandomNumberProvesSessionsWithoutItsOpening() throws IOException {
        Program program = ofEarlierRelease("1.bare");
        long number = OpenCalls.firstNumber(7);
        program.writeUnstamped(new SessionCommand.Call(2, number, number, 1, Bytes.EMPTY).encode());

        assertRefused(withAddedSessions(program), "without addedInVersion");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostDoesNotGuessWhatAnEarlierReleaseHasRun(boolean hadSessions) throws IOException {
        Program program = ofEarlierRelease("1.bare");
        program.writeUnstamped(PLAIN);
        var lastRun = hadSessions ? wrap(program.withSessions(MANY)).wrapper : program.wrapper;

        assertRefused(program.withSessions(MANY), "the state machine that it used last");
        program.wrapper = lastRun;
        program.restart(1, 2, 3);
        program.takeSnapshots(1, 2, 3);
        program.withSessions(MANY);
        if (!hadSessions) {
            assertRefused(program, "use SessionStateMachine.addedInVersion");
            withAddedSessions(program);
        }
        program.restart(1, 2, 3);

        program.assertAllHave(hadSessions ? "a" : PLAIN.toUtf8());
    }

    @ParameterizedTest
    @CsvSource({"1.sessions, since the group was created", "1.added, added later"})
    void otherFilesOfAnEarlierReleaseStillCount(String file, String advice) throws IOException {
        assertRefused(ofEarlierRelease(file), advice);
    }

    @Test
    void sessionsThatAnEarlierReleaseHasAddedStopABareMember() throws IOException {
        Program program = program(false).start(1, 2, 3);

        program.writeUnstamped(SessionSetup.MARK.concat(PLAIN));

        assertThat(program.problem(3, GroupProblem.FAILED)).contains("now uses sessions");
        withAddedSessions(program).restart(1, 2, 3);
        program.assertAllHave("a");
    }

    private static Program program(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk);
        program.options = group -> group.catchUpEntries(0);
        return program;
    }

    /** A group that only stores commands, and the empty {@code file} of release 0.4.0 on member 1. */
    private static Program ofEarlierRelease(String file) throws IOException {
        Program program = program(false).start(1, 2, 3);
        program.cluster.disk(1).create(Path.of("/member/peers", file)).close();
        return program;
    }

    private static Program wrap(Program program) {
        program.wrapper = program.wrapper.andThen(inner -> new GuardedMachine<>(inner));
        return program;
    }

    private static StateMachine<?> proxy(InvocationHandler handler) {
        return (StateMachine<?>) Proxy.newProxyInstance(StateMachine.class.getClassLoader(),
                new Class<?>[]{StateMachine.class}, handler);
    }

    static Program withAddedSessions(Program program) {
        for (long id = 1; id <= 3; id++) {
            program.cluster.versions.put(id, 2);
        }
        program.wrapper = inner -> SessionStateMachineTest.machine(inner, MANY).addedInVersion(2);
        return program;
    }

    private static void assertRefused(Program program, String advice) {
        assertThatIllegalArgumentException().isThrownBy(() -> program.restart(1))
                .withMessageContaining(advice);
    }
}
