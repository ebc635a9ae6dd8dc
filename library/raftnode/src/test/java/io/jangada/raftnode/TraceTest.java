// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.TraceStep.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What members remember of the steps of single requests, in virtual time. */
class TraceTest {
    private static final Duration FORCE = Duration.ofMillis(5);

    private final Cluster cluster = new Cluster(3, builder -> builder);
    private long leader;
    private long follower;

    @BeforeEach
    void start() throws IOException {
        cluster.tracing = true;
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        leader = cluster.awaitLeader();
        follower = leader % 3 + 1;
        cluster.await(() -> cluster.node(follower).status().leader() == leader, "follows");
        assertThat(cluster.propose(leader, "before")).isInstanceOf(ProposalResult.Applied.class);
        cluster.loops.runFor(Duration.ofSeconds(1));
    }

    private long now() {
        return cluster.loops.clock().nanos();
    }

    private long propose(long member) {
        return ((ProposalResult.Applied<Integer>) cluster.propose(member, "a")).id().index();
    }

    private static List<Kind> kinds(List<TraceStep> steps) {
        return steps.stream().map(TraceStep::kind).toList();
    }

    private static long nanos(List<TraceStep> steps, Kind kind) {
        return steps.stream().filter(step -> step.kind() == kind).findFirst().orElseThrow().nanos();
    }

    @Test
    void theLeaderKnowsEachStepOfAProposal() {
        long since = now();
        long index = propose(leader);
        List<TraceStep> steps = cluster.node(leader).traceEntry(index, since);
        assertThat(kinds(steps)).contains(Kind.APPENDED, Kind.SENT, Kind.WRITTEN, Kind.FORCED,
                Kind.ACKNOWLEDGED, Kind.COMMITTED, Kind.APPLYING, Kind.APPLIED);
        assertThat(steps.stream().filter(step -> step.kind() == Kind.SENT)
                .map(TraceStep::member)).containsExactlyInAnyOrder(follower, follower % 3 + 1);
        assertThat(steps).allSatisfy(step -> assertThat(step.at()).isGreaterThanOrEqualTo(index));
    }

    @Test
    void aSlowDiskShowsWhereItIsSlow() {
        for (long id = 1; id <= 3; id++) {
            cluster.stalls.forcesTake(id, id == leader ? FORCE.multipliedBy(9) : FORCE);
        }
        long since = now();
        long index = propose(leader);
        cluster.loops.runFor(Duration.ofSeconds(1));
        List<TraceStep> steps = cluster.node(leader).traceEntry(index, since);
        assertThat(nanos(steps, Kind.WRITTEN) - since).isZero();
        assertThat(nanos(steps, Kind.ACKNOWLEDGED) - since).isBetween(FORCE.toNanos(),
                2 * FORCE.toNanos());
        assertThat(nanos(steps, Kind.FORCED) - since).isEqualTo(9 * FORCE.toNanos());
    }

    @Test
    void aFollowerKnowsThatItHasForwarded() {
        long since = now();
        long index = propose(follower);
        List<TraceStep> steps = cluster.node(follower).traceEntry(index, since);
        assertThat(kinds(steps)).startsWith(Kind.FORWARDED).contains(Kind.APPENDED, Kind.FORCED,
                Kind.COMMITTED, Kind.APPLIED).doesNotContain(Kind.SENT, Kind.ACKNOWLEDGED);
        assertThat(steps.get(0).member()).isEqualTo(leader);
    }

    @Test
    void aReadOfTheLeaderIsConfirmedByTheOthers() {
        long since = now();
        ReadResult.Ready read = (ReadResult.Ready) cluster
                .result(cluster.node(leader).readIndex());
        assertThat(kinds(cluster.node(leader).traceRead(read.index(), since)))
                .startsWith(Kind.READ_TAKEN, Kind.READ_CONFIRMED)
                .contains(Kind.READ_INDEX_KNOWN);
    }

    @Test
    void leaderTracesAFollowersReadByItsNumber() {
        long since = now();
        ReadResult.Ready read = (ReadResult.Ready) cluster
                .result(cluster.node(follower).readIndex());
        List<TraceStep> steps = cluster.node(follower).traceRead(read.index(), since);
        assertThat(kinds(steps)).containsExactly(Kind.READ_ASKED, Kind.READ_INDEX_KNOWN);
        assertThat(kinds(cluster.node(leader).traceReadOf(follower, steps.get(0).at(), since)))
                .startsWith(Kind.READ_TAKEN, Kind.READ_CONFIRMED);
    }

    @Test
    void withoutTracingNothingIsKnown() throws IOException {
        Cluster silent = Cluster.of(1);
        silent.awaitLeader();
        assertThat(silent.propose(1, "a")).isInstanceOf(ProposalResult.Applied.class);
        assertThat(silent.node(1).traceEntry(0, 0)).isEmpty();
        assertThat(silent.node(1).traceRead(0, 0)).isEmpty();
    }
}
