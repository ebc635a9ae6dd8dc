// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionResult;
import io.jangada.raftnode.SessionStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RaftClusterTest {

    /** The embedding guide's counter. */
    private static final class Counter implements MemoryState<Long>, ResultCodec<Long> {
        private long count;

        @Override
        public Long apply(Bytes command) {
            count += Long.parseLong(command.toUtf8());
            return count;
        }

        @Override
        public Bytes save() {
            return Bytes.utf8(Long.toString(count));
        }

        @Override
        public void load(Bytes saved) {
            count = Long.parseLong(saved.toUtf8());
        }

        @Override
        public Bytes encode(Long result) {
            return Bytes.utf8(result.toString());
        }

        @Override
        public Long decode(Bytes encoded) {
            return Long.valueOf(encoded.toUtf8());
        }
    }

    private static RaftCluster<Long, Counter> counters(int members, long seed) {
        return RaftCluster.start(members, seed, Counter::new, MemoryStateMachine::new);
    }

    private static long add(RaftCluster<Long, Counter> counters, long amount) {
        ProposalResult<Long> result = counters.propose(Bytes.utf8(Long.toString(amount)));
        assertThat(result).isInstanceOf(ProposalResult.Applied.class);
        return ((ProposalResult.Applied<Long>) result).result();
    }

    @Test
    void acknowledgedCommandsSurviveTheLeadersCrash() {
        try (var counters = counters(3, 1)) {
            assertThat(add(counters, 40)).isEqualTo(40);
            long first = counters.leader();
            counters.crash(first);
            assertThat(add(counters, 2)).isEqualTo(42);
            counters.restart(first);
            counters.await(() -> counters.state(first).count == 42);
            assertThat(counters.leader()).isNotEqualTo(first);
        }
    }

    @Test
    void membersAreUpgradedOneByOne() {
        try (var counters = counters(3, 8)) {
            add(counters, 40);
            for (long member = 1; member <= 3; member++) {
                assertThat(counters.lowestVersion(3)).isEqualTo(1);
                counters.stop(member);
                add(counters, 1);
                counters.restart(member, 2);
            }
            counters.await(() -> counters.lowestVersion(3) == 2);
            counters.stop(1);
            counters.restart(1);
            counters.await(() -> counters.state(1).count == 43);
            counters.runFor(Duration.ofSeconds(3));
            assertThat(counters.lowestVersion(3)).isEqualTo(2);
        }
    }

    @Test
    void allMembersMayCrashAtOnce() {
        try (var counters = counters(5, 2)) {
            add(counters, 7);
            for (long member = 1; member <= 5; member++) {
                counters.crash(member);
            }
            for (long member = 1; member <= 5; member++) {
                counters.restart(member);
            }
            assertThat(add(counters, 1)).isEqualTo(8);
        }
    }

    @Test
    void aMemberWhoseStartFailedCanBeStartedAgain() {
        AtomicBoolean fails = new AtomicBoolean();
        try (RaftCluster<Long, Counter> counters = RaftCluster.start(3, 5, Counter::new, state -> {
            if (fails.getAndSet(false)) {
                throw new IllegalStateException("no machine");
            }
            return new MemoryStateMachine<>(state);
        })) {
            add(counters, 5);
            counters.crash(2);
            fails.set(true);
            assertThatThrownBy(() -> counters.restart(2)).hasMessage("no machine");

            counters.restart(2);
            counters.await(() -> counters.state(2).count == 5);
        }
    }

    @Test
    void anIsolatedLeaderIsReplaced() {
        try (var counters = counters(3, 3)) {
            long first = counters.leader();
            counters.isolate(first);
            add(counters, 5);
            assertThat(counters.leader()).isNotEqualTo(first);
            assertThat(counters.state(first).count).isZero();
            counters.heal();
            counters.await(() -> counters.state(first).count == 5);
        }
    }

    @Test
    void aWriteSucceedsWithOneLinkCut() {
        try (var counters = counters(3, 4)) {
            long leader = counters.leader();
            long deaf = leader % 3 + 1;
            counters.cut(leader, deaf);
            assertThat(add(counters, 5)).isEqualTo(5);
            counters.heal();
            counters.await(() -> counters.state(deaf).count == 5);
        }
    }

    /** A member that starts while it is cut off has no connections. Healing the cut must open them. */
    @Tag("thorough")
    @Test
    void afterHealMembersThatWereRestartedBehindTheCutConnectAtOnce() {
        for (long seed = 1; seed <= 20; seed++) {
            try (var counters = counters(3, seed)) {
                add(counters, 5);
                counters.isolate(1);
                counters.crash(1);
                counters.restart(1);
                counters.runFor(Duration.ofSeconds(2));
                counters.heal();
                counters.crash(2);
                assertThat(add(counters, 1)).as("seed %d", seed).isEqualTo(6);
            }
        }
    }

    private static void change(RaftCluster<Long, Counter> counters,
            Function<Membership, CompletableFuture<ChangeResult>> change) {
        Membership membership = counters.node(counters.leader()).membership();
        assertThat(counters.await(change.apply(membership))).isInstanceOf(ChangeResult.Done.class);
    }

    @Test
    void oneMoreMemberJoinsAndComesBackAfterACrash() {
        try (var counters = counters(3, 6)) {
            add(counters, 40);
            counters.join(4);
            counters.crash(4);
            counters.restart(4);
            change(counters, membership -> membership.addVoter(new Member(4, List.of()),
                    Duration.ofSeconds(30)));
            counters.crash(4);
            add(counters, 2);
            counters.restart(4);
            counters.await(() -> counters.state(4).count == 42);
        }
    }

    @Test
    void aFounderMayCrashBeforeTheOthersHaveHeardFromIt() {
        try (var counters = counters(3, 7)) {
            counters.crash(3);
            assertThat(add(counters, 1)).isEqualTo(1);
        }
    }

    @Test
    void aMajorityIsOneOfThePresentVoters() {
        try (var counters = counters(5, 7)) {
            for (long gone = 1; gone <= 2; gone++) {
                long member = gone;
                change(counters, membership -> membership.remove(member));
                counters.crash(member);
            }
            counters.crash(3);
            assertThat(add(counters, 1)).isEqualTo(1);
        }
    }

    @Test
    void aMemberWithAFullDiskMissesNothing() {
        try (var counters = counters(3, 9)) {
            long full = counters.leader() % 3 + 1;
            counters.fillDisk(full);
            Bytes large = Bytes.utf8("0".repeat(200_000) + "1");
            for (int i = 0; i < 12; i++) {
                assertThat(counters.propose(large)).isInstanceOf(ProposalResult.Applied.class);
            }
            counters.runFor(Duration.ofSeconds(1));
            assertThat(counters.state(full).count).isLessThan(12);
            counters.freeDisk(full);
            counters.await(() -> counters.state(full).count == 12);
        }
    }

    @Test
    void aMajorityDoesNotWaitForASlowDisk() {
        try (var counters = counters(3, 10)) {
            long slow = counters.leader() % 3 + 1;
            counters.slowDisk(slow, Duration.ofSeconds(2));
            add(counters, 5);
            assertThat(counters.state(slow).count).isZero();
            counters.slowDisk(slow, Duration.ZERO);
            counters.await(() -> counters.state(slow).count == 5);
        }
    }

    @Test
    void aSeedIsARun() {
        assertThat(terms(11)).isEqualTo(terms(11));
        assertThat(List.of(terms(11), terms(12), terms(13), terms(14))).as("other runs")
                .doesNotHaveDuplicates();
    }

    /* Who led in which term at which applied index, when the leader crashes again and again. The others must not see it end:
     * they would then elect its successor without chance. */
    private static List<String> terms(long seed) {
        List<String> seen = new ArrayList<>();
        try (var counters = counters(5, seed)) {
            for (int round = 0; round < 6; round++) {
                long leader = counters.leader();
                seen.add(counters.node(leader).status().toString());
                counters.isolate(leader);
                counters.crash(leader);
                counters.runFor(Duration.ofSeconds(3));
                counters.heal();
                counters.restart(leader);
            }
        }
        return seen;
    }

    @Test
    void withoutAMajorityItIsToldThatNobodyLeads() {
        try (var counters = counters(3, 1)) {
            counters.crash(1);
            counters.crash(2);
            assertThatThrownBy(counters::leader).isInstanceOf(AssertionError.class)
                    .hasMessage("no leader has a majority after PT1M of virtual time;"
                            + " the running members are [3]");
        }
    }

    @Test
    void invalidArgumentsAreRefusedWithTheirValues() {
        assertThatThrownBy(() -> counters(8, 1)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("8");
        try (var counters = counters(1, 1)) {
            assertThatThrownBy(() -> counters.state(2)).hasMessageContaining("member 2");
            assertThatThrownBy(() -> counters.restart(1)).hasMessageContaining("member 1");
            assertThatThrownBy(() -> counters.join(1)).hasMessageContaining("member ID 1");
            assertThatThrownBy(() -> counters.join(0)).hasMessageContaining("member ID 0");
            assertThatThrownBy(() -> counters.crash(9)).hasMessageContaining("member 9");
            assertThatThrownBy(() -> counters.stop(9)).hasMessageContaining("member 9");
            assertThatThrownBy(() -> counters.isolate(9)).hasMessage("the cluster has no member 9");
            assertThatThrownBy(() -> counters.cut(1, 9)).hasMessage("the cluster has no member 9");
            assertThatThrownBy(() -> counters.cut(9, 1)).hasMessage("the cluster has no member 9");
        }
    }

    @Test
    void membersThatDifferFailTheTestAtOnce() {
        try (var counters = counters(3, 1)) {
            add(counters, 1);
            counters.runFor(Duration.ofSeconds(1));
            counters.state(2).count++;

            assertThatThrownBy(() -> {
                add(counters, 1);
                counters.runFor(Duration.ofSeconds(1));
            }).isInstanceOf(AssertionError.class).hasMessageContaining("HashSet");
        }
    }

    @Test
    void closeComparesTheLastCommand() {
        var counters = counters(3, 1);
        long follower = counters.leader() % 3 + 1;
        counters.runFor(Duration.ofSeconds(1));
        counters.isolate(follower);
        add(counters, 1);
        counters.state(follower).count++;
        counters.heal();

        assertThatThrownBy(counters::close).hasMessageContaining("member " + follower);
    }

    @Test
    void groupsShareTheirHostsAndTheSupplierLearnsTheMember() {
        List<Long> started = new ArrayList<>();
        try (var first = counters(3, 1)) {
            RaftCluster<Long, Counter> second = first.addGroup(2, member -> {
                started.add(member);
                return new Counter();
            }, MemoryStateMachine::new);
            first.crash(2);
            add(first, 1);
            add(second, 40);
            second.restart(2);

            first.await(() -> first.state(2).count == 1 && second.state(2).count == 40);
            assertThat(started).containsExactly(1L, 2L, 3L, 2L);
        }
    }

    @Test
    void clientGetsEachCallAppliedOnceThroughCrashes() {
        try (var counters = RaftCluster.startEach(3, 1, _ -> new Counter(),
                state -> new SessionStateMachine<>(new MemoryStateMachine<>(state), state,
                        SessionLimits.DEFAULT))) {
            ClusterClient<Long> client = ClusterClient.of(counters);
            for (long count = 1; count <= 20; count++) {
                long leader = counters.leader();
                var call = client.call(Bytes.utf8("1"));
                counters.runFor(Duration.ofMillis(count / 2));
                counters.crash(leader);
                counters.restart(leader);

                assertThat(counters.await(call)).isEqualTo(new SessionResult.Applied<>(count));
            }
            assertThat(counters.await(client.call(Bytes.utf8("1"), 2)))
                    .isInstanceOf(SessionResult.Refused.class);
        }
    }

    @Test
    void comparisonsCanBeStopped() {
        var counters = counters(3, 1);
        counters.stopComparing();
        counters.state(2).count++;
        add(counters, 1);

        assertThatNoException().isThrownBy(counters::close);
    }
}
