// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.RaftConfig;
import io.jangada.raft.RawNode;
import io.jangada.raft.Status;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.storage.MemoryStorage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A mistake in a handler neither hangs the node nor stops it in silence. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class NodeFailureTest {
    private static final ConfChange ADD = new ConfChange.V1(0,
            new ConfChangeSingle(ConfChangeType.ADD_NODE, 2), Bytes.EMPTY);

    private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
    private Runnable handler = () -> {};
    private final Node node = new Node(
            new RawNode(RaftConfig.builder(1,
                    MemoryStorage.withConfState(ConfState.ofVoters(List.of(1L))), new Random(1))
                    .build()),
            loop::add, NodeLimits.DEFAULT, _ -> handler.run());

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    private void handleAReadyWith(Runnable work) {
        handler = work;
        node.campaign();
        runLoop();
    }

    @Test
    void theHandlersExceptionFailsTheFutureOfTheStop() {
        var failure = new IllegalStateException("the disk has failed");

        assertThatThrownBy(() -> handleAReadyWith(() -> {
            throw failure;
        })).isSameAs(failure);

        node.stop();
        runLoop();
        assertThatThrownBy(() -> node.stopped().getNow(null)).cause().isSameAs(failure);
    }

    @Test
    void aCallbackThatThrowsTooDoesNotHideTheFailure() {
        var failure = new IllegalStateException("the disk has failed");
        node.propose(Bytes.EMPTY, _ -> {
            throw new UnsupportedOperationException();
        });

        assertThatThrownBy(() -> handleAReadyWith(() -> {
            throw failure;
        })).isInstanceOf(UnsupportedOperationException.class);

        assertThatThrownBy(() -> node.stopped().getNow(null)).cause().isSameAs(failure);
    }

    @Test
    void aStopCompletesOnTheLoop() {
        assertThat(node.stopped()).as("one future for all calls").isSameAs(node.stopped());
        node.stop();
        assertThat(node.stopped()).isNotDone();

        runLoop();
        assertThat(node.stopped()).isCompleted();
    }

    @Test
    void aHandlerThatWaitsForAMembershipChangeFails() {
        assertThatThrownBy(() -> handleAReadyWith(() -> node.applyConfChange(ADD).join()))
                .isInstanceOf(IllegalStateException.class).hasMessageContaining("cannot wait");
    }

    @Test
    void aHandlerMayWaitForALaterStageButNotForTheStatus() {
        var onAnotherThread = node.fullStatus().thenCompose(_ -> new CompletableFuture<>());

        handleAReadyWith(() -> {
            assertThatThrownBy(node.fullStatus()::get).isInstanceOf(IllegalStateException.class);
            assertMayWaitFor(onAnotherThread);
            node.stop();
        });

        assertThat(node.stopped()).isCompleted();
    }

    @Test
    void aHandlerMayTakeAResultThatIsComplete() {
        CompletableFuture<Status> status = node.fullStatus();
        var seen = new CompletableFuture<Status>();

        handleAReadyWith(() -> seen.complete(status.join()));

        assertThat(seen).isCompleted();
    }

    @Test
    void aThreadThatHasRunTheLoopEarlierMayWait() {
        handleAReadyWith(() -> {});

        assertMayWaitFor(node.applyConfChange(ADD));
    }

    /* An interrupt ends the wait that get() has begun. */
    private static void assertMayWaitFor(CompletableFuture<?> future) {
        Thread.currentThread().interrupt();
        assertThatThrownBy(future::get).isInstanceOf(InterruptedException.class);
    }
}
