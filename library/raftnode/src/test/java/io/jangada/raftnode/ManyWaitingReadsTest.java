// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Many linearizable reads wait on a member that has no leader. Each of them must end. */
class ManyWaitingReadsTest {
    private final Cluster cluster = new Cluster(3, builder -> builder);
    private final List<CompletableFuture<ReadResult>> reads;

    ManyWaitingReadsTest() throws IOException {
        RaftNode<Integer> alone = cluster.start(1, GroupStart.NEW).node();
        reads = Stream.generate(alone::readIndex).limit(30_000).toList();
    }

    @Test
    void allEndWhenTheHostCloses() {
        cluster.stop(1);

        assertThat(openCount()).isZero();
    }

    @Test
    void allEndAtTheirTimeout() {
        cluster.loops.runFor(Duration.ofMillis(6_800));
        assertThat(openCount()).isEqualTo(reads.size());

        cluster.loops.runFor(Duration.ofMillis(400));

        assertThat(openCount()).isZero();
    }

    private long openCount() {
        return reads.stream().filter(read -> !read.isDone()).count();
    }
}
