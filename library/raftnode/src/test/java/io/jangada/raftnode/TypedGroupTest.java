// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TypedGroupTest {
    private static final Bytes INVALID = Bytes.utf8("set a soon");

    private final Reminders program = new Reminders(Reminders.Kind.MEMORY).start();
    private final Cluster cluster = program.cluster;

    TypedGroupTest() throws IOException {}

    private Throwable failure(CompletableFuture<?> future) {
        cluster.await(future::isDone, "a failure");
        return future.exceptionNow();
    }

    @Test
    void readSeesAnEarlierCall() {
        long index = program.call(1, "set a 0");
        program.runFor(10);

        var answer = cluster.result(program.group(3).readAsync(Consistency.LINEARIZABLE, ""));

        assertThat(answer.value()).isEqualTo(1);
        assertThat(answer.index()).isGreaterThan(index);
    }

    @Test
    void noWayProposesACommandThatTheSchemaCannotDecode() {
        RaftNode<SessionAnswer<Long>> node = program.node(2);
        Session<Long> session = ((SessionOpening.Opened<Long>) cluster.result(Session.open(node)))
                .session();
        long last = node.status().last().index();

        assertThat(failure(program.group(2).callAsync(INVALID.toUtf8())))
                .isInstanceOfSatisfying(CallException.Refused.class,
                        refused -> assertThat(refused.retry()).isFalse())
                .hasMessageContaining("no such command: set a soon");
        for (var way : List.<Supplier<CompletableFuture<?>>>of(() -> node.propose(INVALID),
                () -> node.propose(SessionStateMachine.plain(INVALID)),
                () -> node.proposeAsLeader(INVALID, 1),
                () -> Session.callOnce(node, INVALID, Cluster.LONG),
                () -> session.call(INVALID).propose())) {
            assertThatIllegalArgumentException().isThrownBy(() -> way.get().join())
                    .withMessageContaining("the group's schema cannot decode the command");
        }
        program.hosts.pause();
        assertThat(node.status().last().index()).isEqualTo(last);
    }

    @Test
    void commandWaitsForTheVersionThatTheSchemaNames() throws IOException {
        cluster.versions.put(3L, 1);
        program.crashAndRestart(3);
        program.hosts.pause();

        assertThat(cluster.result(program.node(1).propose(Bytes.utf8("cancel a"))))
                .extracting("reason").isEqualTo(DropReason.OLDER_VERSION);
        assertThat(failure(program.group(1).callAsync("cancel a")))
                .isInstanceOf(CallException.Refused.class).hasMessageContaining("OLDER_VERSION");
        assertThat(cluster.result(program.node(3).propose(Bytes.utf8("of a later version"), 2)))
                .as("an old member does not call it invalid").extracting("reason")
                .isEqualTo(DropReason.OLDER_VERSION);

        cluster.versions.put(3L, 2);
        program.crashAndRestart(3);
        assertThat(program.call(1, "cancel a")).isPositive();
    }

    @Test
    void committedCommandThatAMemberCannotDecodeStopsIt() throws IOException {
        program.wrapper = machine -> new SessionStateMachine<>(machine, Reminders.NUMBERS,
                SessionLimits.DEFAULT);
        program.crashAndRestart(3);
        program.hosts.pause();

        var _ = program.node(3).propose(INVALID);
        program.hosts.pause();

        assertThat(program.node(1).status().stopped()).isTrue();
    }

    @Test
    void memberThatIsCutOffLeavesACallInDoubtAndRefusesARead() {
        program.call(1, "nothing");
        cluster.hub.isolate(1);

        assertThat(failure(program.group(1).callAsync("nothing")))
                .isInstanceOf(CallException.Unknown.class);
        assertThat(failure(program.group(1).readAsync(Consistency.LINEARIZABLE, "")))
                .isInstanceOfSatisfying(CallException.Refused.class,
                        refused -> assertThat(refused.retry()).isTrue());
    }

    @Test
    void queryThatThrowsIsRefusedAndTheGroupGoesOn() {
        var thrown = new IllegalArgumentException("no such query");
        var group = TypedGroup.of(program.node(1), Reminders.SCHEMA, _ -> {
            throw thrown;
        });

        assertThat(failure(group.readAsync(Consistency.LINEARIZABLE, "")))
                .isInstanceOf(CallException.Refused.class).cause().isSameAs(thrown);
        assertThat(program.call(1, "nothing")).isPositive();
    }

    @Test
    void schemaMustBeThatOfTheStateMachine() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TypedGroup.of(program.node(1),
                        Reminders.SCHEMA.withCommandVersion(_ -> 1), _ -> 0L))
                .withMessageContaining("pass this very Schema");
    }

    @Test
    void interruptEndsABlockingCall() {
        Thread.currentThread().interrupt();

        assertThatExceptionOfType(InterruptedException.class)
                .isThrownBy(() -> program.group(1).call("set a 0"));

        assertThat(program.millisUntilFired(1, "a")).as("the command goes on").isLessThan(10);
    }

    @Test
    void blockingCallThrowsTheRefusal() {
        assertThatExceptionOfType(CallException.Refused.class)
                .isThrownBy(() -> program.group(1).call(INVALID.toUtf8()));
    }
}
