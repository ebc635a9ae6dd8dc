// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.harness.Polling;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.function.Executable;

/** An etcd with one key, a new Jangada, and the commands between them. */
abstract class TwoClusters {
    @AutoClose
    final OneMember etcd;

    @AutoClose
    final OneMember jangada;

    private final Path folder;
    private final List<MoveCommand> commands = new ArrayList<>();

    TwoClusters(Path folder) throws IOException {
        this.folder = folder;
        etcd = OneMember.etcd(folder);
        jangada = OneMember.jangada(folder);
        etcd.put("k000", "first");
    }

    MoveCommand command(String words, OneMember source) {
        commands.add(new MoveCommand(words, source, source.equals(etcd) ? jangada : etcd, folder));
        return commands.getLast();
    }

    MoveCommand run(String words, OneMember source) {
        return command(words, source).run();
    }

    /** For a command that waits in vain. */
    MoveCommand runBriefly(String words, OneMember source) {
        return command(words, source).waiting(Duration.ofMillis(1)).run();
    }

    /** Returns a follower that has caught up. */
    MoveCommand follow(OneMember source) {
        return caughtUp(command("follow", source).start());
    }

    static MoveCommand caughtUp(MoveCommand follower) {
        await(follower, () -> follower.says("the target is at revision")
                && follower.target.side().revision() == follower.source.side().revision());
        return follower;
    }

    static void await(MoveCommand follower, BooleanSupplier condition) {
        Polling.until(follower::toString, Polling.PATIENCE,
                () -> !follower.isRunning() || condition.getAsBoolean());
        assertThat(follower.isRunning()).as("%s", follower).isTrue();
    }

    /** Follows and switches, and returns the output of the switch. */
    String move(OneMember source) {
        MoveCommand follower = follow(source);
        String output = run("switch", source).succeeds();
        follower.succeeds();
        return output;
    }

    static void whileStopped(MoveCommand follower, Executable steps) {
        await(follower, () -> follower.says("the hashes are equal"));
        whileHeld(follower, steps);
    }

    /** Takes the steps while the command waits before its next call. */
    static void whileHeld(MoveCommand command, Executable steps) {
        Semaphore turn = new Semaphore(0);
        command.beforeCall(_ -> {
            turn.acquireUninterruptibly();
            turn.release();
        });
        try {
            await(command, turn::hasQueuedThreads);
            assertDoesNotThrow(steps);
        } finally {
            turn.release();
        }
    }

    static void assertRefuses(OneMember member, String why) {
        assertThatThrownBy(() -> member.put("refused", "")).hasMessageContaining(why);
    }

    static void grant(OneMember member, long lease, long ttlSeconds) {
        LeaseGrpc.newBlockingStub(member.asRoot())
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttlSeconds).build());
    }

    static long secondsLeft(OneMember member, long lease) {
        return LeaseGrpc.newBlockingStub(member.asRoot())
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build()).getTTL();
    }

    @AfterEach
    void killCommands() {
        commands.forEach(MoveCommand::close);
    }
}
