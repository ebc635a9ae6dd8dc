// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.raftnode.ThreadEventLoops;
import io.jangada.raftnode.apply.OneByOne;
import io.jangada.raftnode.sessions.GuardedMachine;
import io.jangada.raftnode.trace.Instruments;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptsTest {
    private final ThreadEventLoops loops = new ThreadEventLoops();
    private final EventLoop loop = loops.loop("test", _ -> {});

    @AfterEach
    void close() {
        loop.close();
        loops.close();
    }

    private static boolean isInterrupted() {
        return Thread.currentThread().isInterrupted();
    }

    /** Returns the loop's thread, once it sleeps. */
    private Thread asleep() {
        Thread thread = CompletableFuture.supplyAsync(Thread::currentThread, loop).join();
        while (LockSupport.getBlocker(thread) == null) {
            Thread.onSpinWait();
        }
        return thread;
    }

    @Test
    void aTaskDoesNotInheritTheFlag() {
        var seen = new CompletableFuture<Boolean>();
        loop.execute(() -> {
            loop.execute(() -> seen.complete(isInterrupted()));
            Thread.currentThread().interrupt();
        });
        assertThat(seen.join()).isFalse();
    }

    @Test
    void theHandlerOfAFailedTaskDoesNotInheritTheFlag() {
        var seen = new CompletableFuture<Boolean>();
        EventLoop failing = loops.loop("failing", _ -> seen.complete(isInterrupted()));
        failing.execute(() -> {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("fails");
        });
        failing.close();
        assertThat(seen.join()).isFalse();
    }

    @Test
    void aSleepingLoopForgetsAnInterrupt() {
        asleep().interrupt();
        assertThat(CompletableFuture.supplyAsync(InterruptsTest::isInterrupted, loop)
                .join()).isFalse();
    }

    @Test
    void anInterruptedCallerKeepsItsFlagAndRunsNoTask() {
        Thread own = asleep();
        var by = new CompletableFuture<Thread>();
        Thread.currentThread().interrupt();
        loop.executeInPlace(() -> by.complete(Thread.currentThread()));
        assertThat(Thread.interrupted()).isTrue();
        assertThat(by.join()).isSameAs(own);
    }

    @Test
    void aCommandDoesNotInheritTheFlag() {
        List<Command> batch = List.of(new Command(1, 1, Bytes.utf8("a")),
                new Command(1, 2, Bytes.utf8("b")));
        var seen = CompletableFuture
                .supplyAsync(() -> new OneByOne<Boolean>().apply(batch, _ -> {
                    boolean before = isInterrupted();
                    Thread.currentThread().interrupt();
                    return before;
                }), loop);
        assertThat(seen.join()).containsExactly(false, false);
    }

    /** An interrupted thread closes each file channel that it uses. */
    @Test
    void aSnapshotMaySetTheFlagAndGoOnWithItsFile(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("snapshot");
        List<Integer> read = new ArrayList<>();
        StateMachine<Integer> machine = new GuardedMachine<>(new Streaming(read));
        var done = new FutureTask<>(() -> {
            try (var channel = FileChannel.open(file, CREATE, READ, WRITE)) {
                machine.snapshot().writeTo(
                        new BufferedOutputStream(Channels.newOutputStream(channel), 2));
                machine.restore(AppliedState.NONE, Channels.newInputStream(channel.position(0)));
                return channel.size();
            }
        });

        loops.background().execute(done);

        assertThat(done.get()).isEqualTo(6);
        assertThat(read).containsExactly(1, 6, 0);
    }

    /** Sets the flag before each use of a stream. */
    private record Streaming(List<Integer> read) implements StateMachine<Integer>, StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            out.write(1);
            out.write(2);
            interrupting(out).write(3);
            interrupting(out).write(new byte[]{4, 5});
            out.write(6);
            interrupting(out).flush();
        }

        @Override
        public void restore(AppliedState at, InputStream in) throws IOException {
            read.add(interrupting(in).read());
            interrupting(in).skipNBytes(4);
            read.add((int) interrupting(in).readNBytes(1)[0]);
            read.add(interrupting(in).available());
        }

        private static <T> T interrupting(T stream) {
            Thread.currentThread().interrupt();
            return stream;
        }

        @Override
        public StateSnapshot snapshot() {
            return this;
        }

        @Override
        public boolean isPersistent() {
            return false;
        }

        @Override
        public AppliedState recover() {
            return AppliedState.NONE;
        }

        @Override
        public void initialize(AppliedState first) {}

        @Override
        public List<Integer> apply(List<Command> batch) {
            return List.of();
        }

        @Override
        public void applyConfChange(EntryId id, ConfChange change, ConfState result) {}

        @Override
        public AppliedState at() {
            return AppliedState.NONE;
        }

        @Override
        public void persist() {}

        @Override
        public void close() {}
    }

    @Test
    void noKindOfStageInheritsTheFlag() {
        List<Boolean> seen = new ArrayList<>();
        Runnable stage = () -> {
            seen.add(isInterrupted());
            Thread.currentThread().interrupt();
        };
        Supplier<Integer> value = () -> {
            stage.run();
            return 0;
        };
        CompletableFuture<Integer> done = CompletableFuture.completedFuture(0);
        CompletableFuture<Integer> never = new CompletableFuture<>();
        CompletableFuture<Integer> first = new GuardedFuture<>();
        Supplier<CompletableFuture<Integer>> passing = () -> first.thenApply(_ -> value.get());
        Supplier<CompletableFuture<Integer>> failing = () -> first.thenApply(_ -> {
            stage.run();
            throw new IllegalStateException("fails");
        });
        List<CompletableFuture<?>> stages = List.of(passing.get().thenApply(_ -> value.get()),
                passing.get().thenAccept(_ -> stage.run()), passing.get().thenRun(stage),
                passing.get().thenCompose(_ -> CompletableFuture.completedFuture(value.get())),
                passing.get().whenComplete((_, _) -> stage.run()),
                failing.get().handle((_, _) -> value.get()),
                failing.get().exceptionally(_ -> value.get()),
                failing.get().exceptionallyCompose(
                        _ -> CompletableFuture.completedFuture(value.get())),
                passing.get().thenCombine(done, (_, _) -> value.get()),
                passing.get().thenAcceptBoth(done, (_, _) -> stage.run()),
                passing.get().runAfterBoth(done, stage),
                passing.get().applyToEither(never, _ -> value.get()),
                passing.get().acceptEither(never, _ -> stage.run()),
                passing.get().runAfterEither(never, stage));

        var isLeft = CompletableFuture.supplyAsync(() -> first.complete(1) && isInterrupted(),
                loop);

        assertThat(isLeft.join()).isFalse();
        assertThat(seen).hasSize(2 * stages.size()).containsOnly(false);
    }

    @Test
    void aFutureKeepsTheFlagOfAThreadThatIsNotShared() {
        CompletableFuture<Integer> future = new GuardedFuture<>();
        CompletableFuture<Boolean> seen = future.thenApply(_ -> isInterrupted());
        Thread.currentThread().interrupt();
        future.complete(1);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(seen.join()).isTrue();
    }

    @Test
    void metricsLeaveNoFlagOnABackgroundThread() {
        var instruments = new Instruments(new RaftMetrics() {
            @Override
            public void leaderChanged(long group, long leader, long term) {
                Thread.currentThread().interrupt();
            }
        }, loops.clock());
        var seen = CompletableFuture.supplyAsync(() -> {
            instruments.observer(1).leaderChanged(1, 1);
            return isInterrupted();
        }, loops.background());
        assertThat(seen.join()).isFalse();
    }
}
