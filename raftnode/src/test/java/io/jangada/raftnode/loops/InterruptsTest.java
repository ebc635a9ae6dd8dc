// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.loops;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.ThreadEventLoops;
import io.jangada.raftnode.apply.OneByOne;
import io.jangada.raftnode.host.Instruments;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class InterruptsTest {
    private final ThreadEventLoops loops = new ThreadEventLoops();
    private final EventLoop loop = loops.loop("test", ignored -> {});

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
                .supplyAsync(() -> new OneByOne<Boolean>().apply(batch, ignored -> {
                    boolean before = isInterrupted();
                    Thread.currentThread().interrupt();
                    return before;
                }), loop);
        assertThat(seen.join()).containsExactly(false, false);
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
