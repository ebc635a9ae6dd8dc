// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raftnode.SnapshotProgress.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Snapshots that the application asks for. */
class TakeSnapshotTest {
    private final Cluster cluster = Cluster.of(1, builder -> builder.catchUpEntries(0));
    private final RaftNode<Integer> node = cluster.node(cluster.awaitLeader());

    TakeSnapshotTest() throws IOException {
        cluster.write(1, "a");
    }

    @Test
    void theStateIsDurableAndTheLogIsCut() throws IOException {
        AppliedState at = cluster.result(node.takeSnapshot());

        assertThat(at).isEqualTo(cluster.journal(1).at());
        assertThat(node.status().firstIndex()).isEqualTo(at.index() + 1);
        assertThat(cluster.result(node.takeSnapshot())).as("without a new entry").isEqualTo(at);
        cluster.crash(1);
        Journal restarted = cluster.start(1, GroupStart.NEW).journal();
        assertThat(restarted.lines()).containsExactly("a");
        assertThat(restarted.batches()).isZero();
    }

    @Test
    void requestsDuringASnapshotGetTheNextOne() {
        List<CompletableFuture<AppliedState>> later = new ArrayList<>();
        cluster.journal(1).whenNextWritten(() -> {
            cluster.write(1, "b");
            node.takeSnapshot().cancel(false);
            later.add(node.takeSnapshot());
        });

        AppliedState first = cluster.result(node.takeSnapshot());

        assertThat(cluster.result(later.get(0)).index()).isEqualTo(first.index() + 1);
    }

    @Test
    void theProgressCountsTheBytesOfAStream() {
        List<SnapshotProgress> seen = new ArrayList<>();
        cluster.journal(1).whenNextWritten(() -> seen.addAll(node.snapshotProgress()));
        CompletableFuture<AppliedState> taken = node.takeSnapshot();
        cluster.await(() -> !node.snapshotProgress().isEmpty(), "a first step");
        seen.addAll(node.snapshotProgress());

        cluster.result(taken);

        assertThat(seen).extracting(SnapshotProgress::step).containsExactly(Step.WAITING,
                Step.WRITING);
        assertThat(seen.getLast().doneBytes()).isEqualTo(7);
        assertThat(seen.getLast().totalBytes()).isEmpty();
        assertThat(node.snapshotProgress()).isEmpty();
    }

    @Test
    void aFailureEndsTheRequestAndTheNextOneSucceeds() {
        cluster.journal(1).whenNextWritten(() -> cluster.disk(1).failWrites(1));

        assertThatThrownBy(() -> cluster.result(node.takeSnapshot()))
                .hasCauseInstanceOf(IOException.class);

        assertThat(cluster.result(node.takeSnapshot())).isEqualTo(cluster.journal(1).at());
    }

    @Test
    void aStopEndsAllRequests() {
        CompletableFuture<AppliedState> begun = node.takeSnapshot();
        cluster.await(() -> !node.snapshotProgress().isEmpty(), "a first step");
        CompletableFuture<AppliedState> waiting = node.takeSnapshot();

        cluster.result(node.stop());

        for (var request : List.of(begun, waiting, node.takeSnapshot())) {
            assertThatThrownBy(() -> cluster.result(request)).hasMessageContaining("has stopped");
        }
        assertThat(node.snapshotProgress()).isEmpty();
    }

    @Test
    void aMemberWithoutStateRefuses() throws IOException {
        RaftNode<Integer> joining = cluster.start(2, GroupStart.JOIN).node();

        assertThatThrownBy(() -> cluster.result(joining.takeSnapshot()))
                .hasMessageContaining("no state yet");
        assertThat(joining.members()).isEmpty();
    }
}
