// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that cannot write a snapshot says so, wherever somebody waits for it. */
@Tag("slow")
class FailedSnapshotsTest {
    private boolean isBroken = true;

    private final class Unsaved implements MemoryState<Integer> {
        @Override
        public Integer apply(Bytes command) {
            return 0;
        }

        @Override
        public Bytes save() {
            if (isBroken) {
                throw new UnsupportedOperationException("not written yet");
            }
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    @Test
    void leaderNamesTheSaveThatKeepsAMemberWaiting() {
        try (var cluster = RaftCluster.start(3, 1, Unsaved::new, MemoryStateMachine::new)) {
            var leader = cluster.node(cluster.leader());
            cluster.join(4);

            ChangeResult added = cluster.await(
                    leader.membership().addVoter(new Member(4, List.of()), Duration.ofSeconds(5)));

            assertThat(added.toString()).contains("cannot send it a snapshot", "not written yet")
                    .doesNotContain("reachable");
            assertThat(leader.details().problems()).singleElement().satisfies(problem -> {
                assertThat(problem.kind()).isEqualTo(GroupProblem.SAVE_FAILED);
                assertThat(problem.explanation()).contains("not written yet", "takeSnapshot");
            });

            isBroken = false;
            AppliedState saved = cluster.await(leader.takeSnapshot());
            cluster.await(() -> cluster.node(4).status().applied() >= saved.index());
            assertThat(leader.details().problems()).isEmpty();
        }
    }

    @Test
    void memberThatDoesNotRunIsStillTheFirstSuspect() {
        try (var cluster = RaftCluster.start(1, 1, Unsaved::new, MemoryStateMachine::new)) {
            var leader = cluster.node(cluster.leader());
            cluster.await(leader.takeSnapshot()::isDone);

            assertThat(cluster.await(
                    leader.membership().addVoter(new Member(4, List.of()), Duration.ofSeconds(5)))
                    .toString())
                    .contains("running and reachable");
        }
    }
}
