// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A group starts again while its old state machine is in a call. With real threads. */
class BusyRestartTest {
    private static final GroupConfig CONFIG = Hosts.config(1, GroupStart.NEW, 1);

    @Test
    void startWaitsForTheOldStateMachine() throws Exception {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Journal old = new Journal();
        old.whenNextApplied(() -> {
            entered.complete(true);
            released.join();
        });
        Journal next = new Journal();
        next.whenRecovering(() -> assertThat(released).isDone());
        try (RaftHost host = RaftHost.builder(7, 1, Path.of("/member")).disk(new MemoryDisk())
                .wal(new WalConfig(1 << 16, 1 << 14, 1 << 15))
                .network(new LoopbackHub().join(1, Runnable::run)).open()) {
            var open = leading(host.start(CONFIG, old)).propose(Journal.line("one"));
            entered.join();
            CompletableFuture<Void> stopped = host.stop(1);
            assertThat(open.join()).isInstanceOf(ProposalResult.Unknown.class);

            FutureTask<RaftNode<Integer>> restart = new FutureTask<>(
                    () -> host.start(CONFIG, next));
            Thread starter = new Thread(restart);
            starter.start();
            while (starter.isAlive() && starter.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }
            assertThat(stopped).isNotDone();
            released.complete(true);

            leading(restart.get()).propose(Journal.line("two")).join();
            assertThat(next.lines()).containsExactly("one", "two");
        }
    }

    private static RaftNode<Integer> leading(RaftNode<Integer> node) {
        CompletableFuture<RaftNode<Integer>> leads = new CompletableFuture<>();
        node.addObserver(new RaftObserver() {
            @Override
            public void leaderChanged(long leader, long term) {
                leads.complete(node);
            }
        });
        return leads.join();
    }
}
