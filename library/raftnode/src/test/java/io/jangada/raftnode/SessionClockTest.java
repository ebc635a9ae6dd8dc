// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.Bytes;
import io.jangada.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** One member's clock is wrong; the others' sessions live on. */
class SessionClockTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final LoopbackHub hub = new LoopbackHub();

    /** Loops whose time of day can be set. */
    private static final class Off implements EventLoops {
        private final EventLoops loops;
        private Duration ahead;

        Off(EventLoops loops, Duration ahead) {
            this.loops = loops;
            this.ahead = ahead;
        }

        @Override
        public EventLoop loop(String name, Consumer<Throwable> failed) {
            return loops.loop(name, failed);
        }

        @Override
        public Executor background() {
            return loops.background();
        }

        @Override
        public Clock clock() {
            return new Clock() {
                @Override
                public long nanos() {
                    return loops.clock().nanos();
                }

                @Override
                public long wallNanos() {
                    return loops.clock().wallNanos() + ahead.toNanos();
                }
            };
        }
    }

    private <T> T result(CompletableFuture<T> future) {
        assertThat(loops.runUntil(future::isDone, Duration.ofMinutes(1))).isTrue();
        return future.join();
    }

    @Test
    void sessionsOfAMemberWhoseClockIsFarAheadAreRefusedUntilItIsSet() throws Exception {
        Off wrong = new Off(loops, Duration.ofHours(3));
        List<Member> members = List.of(new Member(1, List.of()), new Member(2, List.of()),
                new Member(3, List.of()));
        List<RaftNode<SessionAnswer<Integer>>> nodes = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            RaftHost host = RaftHost.builder(7, id, Path.of("/member")).disk(new MemoryDisk())
                    .network(hub.join(id, loops.loop("wires", thrown -> {
                        throw new AssertionError(thrown);
                    }))).loops(id == 1 ? wrong : loops).random(new SplittableRandom(id)).open();
            nodes.add(host.start(GroupConfig.builder(1, GroupStart.NEW, members).build(),
                    SessionStateMachineTest.machine(new Journal(), SessionLimits.DEFAULT)));
        }
        loops.runFor(Duration.ofSeconds(5));

        assertThat(result(Session.open(nodes.get(1)))).isInstanceOf(SessionOpening.Opened.class);
        try (LogLines log = new LogLines()) {
            assertThat(result(Session.open(nodes.get(0)))).isInstanceOfSatisfying(
                    SessionOpening.Refused.class, refused -> assertThat(refused.reason())
                            .isEqualTo(DropReason.CLOCK_AHEAD));
            result(Session.open(nodes.get(0)));
            assertThat(log.beginningWith("this member's clock is ahead")).singleElement()
                    .asString().endsWith("group=1 member=1");
        }
        assertThat(result(nodes.get(0).propose(Bytes.utf8("a"))))
                .isInstanceOf(ProposalResult.Applied.class);

        wrong.ahead = Duration.ZERO;
        assertThat(result(Session.open(nodes.get(0))))
                .isInstanceOf(SessionOpening.Opened.class);
    }
}
