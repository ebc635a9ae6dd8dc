// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.internal.GroupInternals;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The membership changes that only the server makes. Member 1 leads a group of three. In virtual time. */
class InternalChangesTest {
    private final Hosts hosts = new Hosts(5);

    InternalChangesTest() throws IOException {}

    @BeforeEach
    void begin() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.lead(1, 1);
    }

    @Test
    void leaderPromotesOnlyAnIntendedVoterAndOnlyOnceItRuns() throws IOException {
        addLearner(4);
        addLearner(5);
        join(5);
        internals(1).intendVoters(Set.of(1L, 2L, 3L, 4L));
        hosts.pause();
        assertThat(members(1).learners()).containsExactly(4L, 5L);

        join(4);

        hosts.cluster.await(() -> members(1).voters().contains(4L), "the promotion");
        hosts.pause();
        assertThat(members(1).learners()).containsExactly(5L);
    }

    @Test
    void nextLeaderMakesThePromotion() throws IOException {
        addLearner(4);
        internals(2).intendVoters(Set.of(4L));
        join(4);
        hosts.pause();
        assertThat(members(1).learners()).containsExactly(4L);

        hosts.lead(2, 1);

        hosts.cluster.await(() -> members(1).voters().contains(4L), "the promotion");
    }

    /** In its first term, the leader measures the learner against entries that the next leader then removes. */
    @Test
    void leaderThatReturnsDoesNotWaitForEntriesThatItHasLost() throws IOException {
        addLearner(4);
        hosts.pause();
        join(4);
        internals(1).intendVoters(Set.of(4L));
        hosts.cluster.await(() -> hosts.node(4, 1).status().applied() > 0, "the snapshot");
        for (long minority : List.of(1L, 4L)) {
            for (long other : List.of(2L, 3L)) {
                hosts.cluster.hub.cut(minority, other);
                hosts.cluster.hub.cut(other, minority);
            }
        }
        for (int i = 0; i < 50; i++) {
            var _ = hosts.node(1, 1).propose(Journal.line("lost"));
        }
        hosts.pause();
        assertThat(members(1).learners()).containsExactly(4L);
        hosts.cluster.hub.heal();
        hosts.cluster.hub.isolate(4);
        hosts.pause();

        hosts.lead(1, 1);
        hosts.cluster.hub.heal();

        hosts.cluster.await(() -> members(1).voters().contains(4L), "the promotion");
    }

    @Test
    void removalOfAnIntendedVoterIsNotUndone() {
        internals(1).intendVoters(Set.of(1L, 2L, 3L));

        hosts.done(hosts.node(1, 1).membership().remove(3));

        hosts.pause();
        assertThat(members(1).voters()).containsExactly(1L, 2L);
        assertThat(members(1).learners()).isEmpty();
    }

    @Test
    void uncheckedRemovalMayCostTheQuorum() {
        hosts.crash(3);
        assertThat(hosts.cluster.result(hosts.node(1, 1).membership().remove(2)))
                .isInstanceOf(ChangeResult.Refused.class);

        var _ = internals(1).removeUnchecked(2);

        hosts.cluster.await(() -> !members(1).voters().contains(2L), "the demotion");
    }

    @Test
    void leaderRemovesItselfUnchecked() {
        for (long id = 1; id <= 3; id++) {
            internals(id).intendVoters(Set.of(1L, 2L, 3L));
        }

        hosts.done(internals(1).removeUnchecked(1));

        hosts.pause();
        assertThat(members(2).voters()).containsExactly(2L, 3L);
        assertThat(members(2).learners()).isEmpty();
    }

    private void addLearner(long id) {
        hosts.done(hosts.node(1, 1).membership().addLearner(Hosts.member(id)));
    }

    private void join(long id) throws IOException {
        hosts.start(id, Hosts.config(1, GroupStart.JOIN, 1, 2, 3, id));
    }

    private ConfState members(long id) {
        return hosts.node(id, 1).status().confState();
    }

    private GroupInternals internals(long id) {
        return GroupInternals.of(hosts.node(id, 1));
    }
}
