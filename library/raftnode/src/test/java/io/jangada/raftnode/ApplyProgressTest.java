// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One task of group 1 holds a host's only apply thread for a long time, in many short steps. Member 1 leads both groups. */
class ApplyProgressTest {
    private static final int STEP_COUNT = 40;
    private static final Duration STEP = Duration.ofMillis(400);

    private final Hosts hosts = new Hosts(3);
    private final Cluster cluster = hosts.cluster;
    private final RaftNode<Integer> leader;
    private final Set<String> problems = new HashSet<>();
    private int stepCount;

    ApplyProgressTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.begin(2, 1, 2, 3);
        leader = hosts.lead(1, 1);
        hosts.lead(1, 2);
        hosts.pause();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void eachCommandIsProgress(int slowPass) {
        hosts.journal(1, 1).readNextBatch(batch -> {
            for (int pass = 1; pass < slowPass; pass++) {
                batch.forEach(_ -> {});
            }
            batch.forEach(_ -> step());
        });

        inOneTask(1, this::propose);

        assertNoAlarm();
    }

    @Test
    void eachAnswerIsProgress() {
        inOneTask(1, () -> propose().thenAccept(result -> {
            if (result instanceof ProposalResult.Applied) {
                step();
            }
        }));

        assertNoAlarm();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachQueryIsProgress(boolean isStale) {
        Consistency how = isStale ? Consistency.atLeast(0) : Consistency.LINEARIZABLE;

        inOneTask(1, () -> leader.read(how, () -> {
            step();
            return true;
        }));

        assertNoAlarm();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, STEP_COUNT})
    void endlessRetriesAreNoProgress(int commandCount) {
        hosts.journal(1, 1).readNextBatch(batch -> {
            while (stepCount < STEP_COUNT) {
                batch.subList(0, commandCount).forEach(_ -> {});
                step();
            }
        });

        inOneTask(1, this::propose);

        assertThat(problems).contains(GroupProblem.APPLY_HANGS);
        assertThat(leader.status().isLeader()).isFalse();
    }

    @Test
    void groupThatGetsNoThreadBesideABusyOneHandsOver() {
        hosts.journal(1, 1).readNextBatch(batch -> {
            hosts.write(3, 2, "waits on host 1");
            batch.forEach(_ -> step());
            assertThat(hosts.node(1, 2).details().problems()).extracting(GroupProblem::kind)
                    .containsExactly(GroupProblem.APPLY_BLOCKED);
        });

        inOneTask(1, this::propose);

        assertThat(leader.status().isLeader()).isTrue();
        assertThat(hosts.node(1, 2).status().isLeader()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void memberThatKeepsUpSucceedsBeforeABusyOne(long busy) {
        hosts.journal(busy, 1).readNextBatch(batch -> {
            batch.forEach(_ -> step());
            cluster.result(hosts.host(1).closeAsync());
        });

        inOneTask(busy, this::propose);

        assertThat(hosts.node(busy, 1).status().leader()).isEqualTo(5 - busy);
    }

    @Test
    void blockedHostGivesWayInTheFirstElection() throws IOException {
        cluster.stalls.stallApplies(1, true);
        hosts.write(3, 2, "shows the stall");
        cluster.loops.runFor(Duration.ofSeconds(2));

        for (long group = 3; group < 12; group++) {
            hosts.begin(group, 1, 2, 3);
        }
        cluster.loops.runFor(Duration.ofSeconds(1));

        for (long group = 3; group < 12; group++) {
            assertThat(hosts.node(2, group).status().leader()).isIn(2L, 3L);
        }
    }

    private CompletableFuture<ProposalResult<Integer>> propose() {
        return leader.propose(Journal.line("a"));
    }

    private void inOneTask(long member, Supplier<CompletableFuture<?>> call) {
        cluster.stalls.stallApplies(member, true);
        var calls = Stream.generate(call).limit(STEP_COUNT).toList();
        cluster.loops.runFor(Duration.ofMillis(200));
        cluster.stalls.stallApplies(member, false);
        hosts.pause();
        calls.forEach(cluster::result);
    }

    private void step() {
        cluster.loops.runFor(STEP);
        stepCount++;
        leader.details().problems().forEach(problem -> problems.add(problem.kind()));
    }

    private void assertNoAlarm() {
        assertThat(STEP.multipliedBy(stepCount)).isGreaterThan(Duration.ofSeconds(6));
        assertThat(problems).isEmpty();
        assertThat(leader.status().isLeader()).isTrue();
        assertThat(hosts.node(1, 2).status().isLeader()).isTrue();
    }
}
