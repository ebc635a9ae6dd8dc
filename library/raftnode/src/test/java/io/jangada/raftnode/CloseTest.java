// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The state in which a host leaves its directory. */
class CloseTest {
    @Test
    void aHostWritesItsLastFileBeforeItIsClosed() throws IOException {
        Cluster cluster = new Cluster(1, builder -> builder);
        RaftHost host = cluster.open(1);
        cluster.stalls.backgroundBeginsAfter(Duration.ofSeconds(3));
        cluster.startGroup(host, 1, GroupStart.NEW, new Journal());
        cluster.stalls.backgroundBeginsAfter(Duration.ZERO);

        cluster.result(host.closeAsync());

        assertThat(cluster.disk(1).exists(Path.of("/member/peers/host.peers"))).isTrue();
    }

    /** The near follower is elected long before the distant one hears of it. */
    @Test
    void closingLeaderPassesOnTheProposalsOfADistantFollower() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long distant = leader % 3 + 1;
        cluster.write(leader, "first");
        EventLoop link = cluster.loops.loop("link", thrown -> {
            throw new AssertionError(thrown);
        });
        cluster.courier = (parcel, deliver, _) -> link.schedule(deliver, Duration
                .ofMillis(parcel.from() == distant || parcel.to() == distant ? 100 : 1).toNanos());
        cluster.write(distant, "second");
        cluster.write(leader, "third");

        var inFlight = cluster.node(distant).propose(Journal.line("fourth"));
        assertThat(cluster.stop(leader)).isLessThan(Duration.ofSeconds(1));

        cluster.succeed(inFlight);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the successor stalls, 1500, 0, 5", "the other follower stalls, 0, 900, 5",
        "the election is slow, 0, 0, 400"})
    void closingLeaderLosesNoProposalOfASlowFollower(String name, long nearStallMillis,
            long farStallMillis, long delayMillis) throws IOException {
        Cluster cluster = Cluster.of(3, group -> group.electionTimeoutTicks(30));
        long leader = cluster.awaitLeader();
        long far = leader % 3 + 1;
        long near = far % 3 + 1;
        cluster.write(far, "first");
        delay(cluster, far, 0, 0, 5);
        cluster.write(near, "only the near follower has this entry");
        delay(cluster, far, nearStallMillis, farStallMillis, delayMillis);

        var closed = cluster.running(leader).host().closeAsync();
        List<CompletableFuture<ProposalResult<Integer>>> results = new ArrayList<>();
        for (int millis = 0; millis < 3_500; millis += 20) {
            results.add(cluster.node(near).propose(Journal.line("near")));
            results.add(cluster.node(far).propose(Journal.line("far")));
            cluster.loops.runFor(Duration.ofMillis(20));
        }

        assertThat(closed).isDone();
        assertThat(results).map(cluster::result)
                .filteredOn(ProposalResult.Unknown.class::isInstance).isEmpty();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {1, 600})
    void successorThatClosesTooDoesNotHandTheGroupBack(int groupCount) throws IOException {
        Cluster cluster = Cluster.of(5);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        addGroupsLedByTheFirstHost(cluster, groupCount - 1);
        delay(cluster, 0, 0, 0, 25);
        List<CompletableFuture<ProposalResult<Integer>>> results = new ArrayList<>();

        for (int millis = 0; millis < 4_000; millis += 10) {
            if (millis == 1_000 || millis == 1_300) {
                var _ = cluster.running(cluster.node(5).status().leader()).host()
                        .closeAsync();
            }
            results.add(cluster.node(5).propose(Journal.line("more")));
            cluster.loops.runFor(Duration.ofMillis(10));
        }

        assertThat(results).map(cluster::result)
                .filteredOn(ProposalResult.Unknown.class::isInstance).isEmpty();
    }

    private static void addGroupsLedByTheFirstHost(Cluster cluster, int count) throws IOException {
        List<RaftNode<Integer>> nodes = new ArrayList<>();
        for (long group = 2; group < 2L + count; group++) {
            for (long host = 1; host <= 5; host++) {
                nodes.add(cluster.startGroup(host, group, GroupStart.NEW).node());
            }
        }
        cluster.loops.runFor(Duration.ofSeconds(1));
        nodes.stream().filter(node -> node.status().isLeader() && node.status().leader() != 1)
                .map(node -> node.transferLeadership(1)).toList().forEach(cluster::result);
    }

    @Test
    void followerThatNeverHearsOfTheCloseDoesNotPreventIt() throws IOException {
        Cluster cluster = Cluster.of(3, group -> group.electionTimeoutTicks(100));
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;
        cluster.write(follower, "first");
        cluster.loses = parcel -> parcel.from() == leader && parcel.message().isPresent();

        var closed = cluster.running(leader).host().closeAsync();
        for (int millis = 0; millis <= 3_400; millis += 100) {
            var _ = cluster.node(follower).propose(Journal.line("more"));
            cluster.loops.runFor(Duration.ofMillis(100));
        }

        assertThat(closed).isDone();
    }

    /** Stalls the links from now on, and delays them afterwards. The links of {@code far} take 50 ms longer. */
    private static void delay(Cluster cluster, long far, long nearStallMillis, long farStallMillis,
            long delayMillis) {
        EventLoop link = cluster.loops.loop("link", thrown -> {
            throw new AssertionError(thrown);
        });
        long begunNanos = cluster.loops.clock().nanos();
        cluster.courier = (parcel, deliver, _) -> {
            boolean isFar = parcel.from() == far || parcel.to() == far;
            long stallNanos = Duration.ofMillis(isFar ? farStallMillis : nearStallMillis).toNanos()
                    - (cluster.loops.clock().nanos() - begunNanos);
            link.schedule(deliver, Math.max(stallNanos,
                    Duration.ofMillis(delayMillis + (isFar ? 50 : 0)).toNanos()));
        };
    }

    @Test
    void idleLeaderClosesAtOnce() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader % 3 + 1, "forwarded");
        cluster.loops.runFor(Duration.ofSeconds(2));

        assertThat(cluster.stop(leader)).isLessThan(Duration.ofMillis(100));
    }
}
