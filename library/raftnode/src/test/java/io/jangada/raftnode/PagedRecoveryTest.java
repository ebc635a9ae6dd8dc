// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportPage;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three hosts with several groups. The tests count their notes about recovery, and lose some. */
class PagedRecoveryTest {
    /** More than a whole report or the member's record can name. */
    private static final int MANY = Integer.getInteger("jangada.groups", GroupSet.COUNT_MAX + 50);

    private final Cluster cluster = new Cluster(3, builder -> builder);
    private final Map<Long, Map<Long, RaftNode<Integer>>> nodes = new TreeMap<>();
    private final List<PeerMessage> sent = new ArrayList<>();
    private Predicate<PeerMessage> loses = _ -> false;

    @Test
    void idleHostsSendOnlySmallIntroductions() throws IOException {
        startAll(30);
        assertIdle();
        startGroup(1, 31); // The peers never start it.
        assertIdle();
        crash(3);
        assertIdle();
    }

    @Test
    void aStartAndAWriteReportOnlyTheirGroup() throws IOException {
        startAll(30);
        sent.clear();
        for (long host = 1; host <= 3; host++) {
            startGroup(host, 31);
        }
        write(7);
        assertThat(pages().flatMap(page -> page.report().groups().stream())).containsOnly(7L, 31L);
    }

    @Test
    void aPeerHearsNothingOfAGroupThatItDoesNotShare() throws IOException {
        startAll(2);
        sent.clear();
        RaftNode<Integer> alone = cluster.running(1).host()
                .start(GroupConfig.builder(9, GroupStart.NEW, List.of(new Member(1, List.of())))
                        .limits(Cluster.LIMITS).build(), new Journal());
        run(3);
        assertThat(alone.status().isLeader()).isTrue();
        assertThat(pages()).isEmpty();
    }

    @Test
    void aRestartedHostLearnsAgainWhoVotesAlthoughNotesAreLost() throws IOException {
        startAll(5);
        crash(3);
        run(5);
        SplittableRandom random = new SplittableRandom(1);
        loses = _ -> random.nextInt(3) == 0;
        start(3, 5);
        run(20);
        loses = _ -> false;
        assertThat(votingCount(3)).isEqualTo(5);
        cluster.succeed(leader(4).transferLeadership(3));
        write(4);
        assertThat(node(3, 4).status().isLeader()).isTrue();
    }

    @Test
    void aRestartedHostGetsTheReportsOfGroupsThatDoNotChange() throws IOException {
        startAll(5);
        crash(3);
        run(5);
        start(3, 5);
        run(5);
        crash(3);
        sent.clear();
        start(3, 1);
        run(2);
        assertThat(pages().flatMap(page -> page.report().groups().stream())).contains(2L, 3L, 4L,
                5L);
    }

    /** The leader still has the report of the earlier start, in which the member voted. */
    @Test
    void aGroupThatStartsAgainAcknowledgesNothingUntilItsReportHasArrived() throws IOException {
        startAll(2);
        RaftNode<Integer> leader = leader(2);
        long follower = leader.status().memberId() % 3 + 1;
        cluster.result(node(follower % 3 + 1, 2).stop());
        cluster.result(node(follower, 2).stop());
        loses = ReportPage.class::isInstance;
        startGroup(follower, 2);
        var write = leader.propose(Journal.line("waits"));
        var read = leader.readIndex();
        cluster.loops.runFor(Duration.ofMillis(500));
        assertThat(write).isNotDone();
        assertThat(read).isNotDone();

        write(1);
        loses = _ -> false;
        run(10);
        write(2);
    }

    @Test
    void aWitnessKeepsPromisesOverTheRestartOfItsGroup() throws IOException {
        startAll(2);
        long leader = leader(2).status().memberId();
        long follower = leader % 3 + 1;
        MemoryDisk copy = cluster.disk(follower).afterCrash();
        loses = ReportPage.class::isInstance; // Only the acknowledgement proves the write.
        write(2);
        crash(follower);
        cluster.result(node(leader, 2).stop());
        startGroup(leader, 2);
        loses = _ -> false;
        cluster.disks.put(follower, copy);
        start(follower, 2);
        run(20);
        assertThat(losses()).as("the proof in group 2 covers the host")
                .containsExactlyInAnyOrder(1L, 2L);
        assertThat(votingCount(follower)).isEqualTo(2);
    }

    @Test
    void promisesOfAnEarlierGenerationAreNoLoss() throws IOException {
        startAll(1);
        MemoryDisk withoutGroup = cluster.disk(3).afterCrash();
        for (long host = 1; host <= 3; host++) {
            startGroup(host, 2);
        }
        run(4);
        crash(3);
        for (long host = 1; host <= 2; host++) {
            cluster.result(node(host, 2).stop());
            cluster.running(host).host().destroy(2);
            startGroup(host, 2);
        }
        cluster.disks.put(3L, withoutGroup);
        start(3, 1);
        nodes(3).put(2L, cluster.startGroup(3, 2, GroupStart.JOIN).node());
        run(5);
        assertThat(losses()).isEmpty();
        assertThat(votingCount(3)).isEqualTo(2);
    }

    @Test
    void aGroupThatHasRecoveredStartsAgainWithoutALoss() throws IOException {
        startAll(2);
        wipe(3, 2);
        sent.clear();
        cluster.result(node(3, 2).stop());
        startGroup(3, 2);
        run(1);
        assertThat(losses()).isEmpty();
        assertThat(votingCount(3)).isEqualTo(2);
    }

    @Test
    @Tag("thorough")
    void aHostWithManyGroupsVotesAfterARestartAndRecoversFromLosses() throws IOException {
        startAll(MANY);
        crash(3);
        sent.clear();
        start(3, MANY);
        cluster.loops.runFor(Duration.ofMillis(200));
        assertThat(votingCount(3)).isEqualTo(MANY);
        assertThat(pages().mapToInt(page -> page.report().groups().size()).sum())
                .isLessThan(15 * MANY);
        assertThat(losses()).isEmpty();

        findsAnOlderCopyOfTheLastGroupAfterAllHaveRestarted();
        wipe(3, MANY);
        assertThat(losses()).hasSize(MANY);
        assertIdle();
    }

    private void findsAnOlderCopyOfTheLastGroupAfterAllHaveRestarted() throws IOException {
        run(4);
        MemoryDisk copy = cluster.disk(3).afterCrash();
        write(MANY);
        run(10);
        LongStream.of(1, 2, 3).forEach(this::crash);
        cluster.disks.put(3L, copy);
        startAll(MANY);
        assertThat(losses()).as("the proof in the last group covers the host").hasSize(MANY);
        sent.clear();
    }

    private void assertIdle() {
        run(6);
        sent.clear();
        run(3);
        assertThat(sent).hasSizeBetween(6, 18).allMatch(
                message -> message instanceof PeerMessage.Introduction
                        && message.encode().size() < 150);
    }

    private void startAll(int groups) throws IOException {
        for (long host = 1; host <= 3; host++) {
            start(host, groups);
        }
        run(4);
    }

    private void start(long host, int groups) throws IOException {
        nodes.put(host, new TreeMap<>(Map.of(1L, cluster.start(host, GroupStart.NEW).node())));
        cluster.peers(host).losesNote = note -> {
            PeerMessage message = PeerMessage.decode(note).orElseThrow();
            if (message instanceof PeerMessage.HostHeartbeat) {
                return false;
            }
            sent.add(message);
            return loses.test(message);
        };
        for (long group = 2; group <= groups; group++) {
            startGroup(host, group);
        }
    }

    private void startGroup(long host, long group) throws IOException {
        nodes(host).put(group, cluster.startGroup(host, group, GroupStart.NEW).node());
    }

    private void crash(long host) {
        cluster.running(host).host().network().close();
        cluster.result(CompletableFuture.allOf(nodes(host).values().stream().map(RaftNode::stop)
                .toArray(CompletableFuture<?>[]::new)));
        cluster.peers(host).losesNote = _ -> true;
        cluster.crash(host);
        nodes.remove(host);
    }

    /** Starts the host on an empty disk, and waits until it has recovered. */
    private void wipe(long host, int groups) throws IOException {
        crash(host);
        run(4);
        cluster.disks.put(host, new MemoryDisk());
        start(host, groups);
        for (int i = 0; i < 10 + groups / 100 && votingCount(host) < groups; i++) {
            run(1);
            HostStatus status = cluster.running(host).host().status();
            assertThat(status.groups() - status.awake())
                    .as("the groups that wait for their turn sleep")
                    .isGreaterThanOrEqualTo(status.abstaining() - 512);
        }
        assertThat(votingCount(host)).isEqualTo(groups);
    }

    private void write(long group) {
        assertThat(cluster.result(leader(group).propose(Journal.line("line"))))
                .isInstanceOf(ProposalResult.Applied.class);
        run(2);
    }

    private void run(int seconds) {
        cluster.loops.runFor(Duration.ofSeconds(seconds));
    }

    private Stream<ReportPage> pages() {
        return sent.stream().filter(ReportPage.class::isInstance).map(ReportPage.class::cast);
    }

    private Stream<Long> losses() {
        return pages().flatMap(page -> page.report().losses().keySet().stream()).distinct();
    }

    private long votingCount(long host) {
        return nodes(host).values().stream().map(RaftNode::status)
                .filter(status -> status.votes() && status.confState().voters().contains(host))
                .count();
    }

    private RaftNode<Integer> leader(long group) {
        return nodes.keySet().stream().map(host -> node(host, group))
                .filter(node -> node.status().isLeader() && !node.status().stopped()).findFirst()
                .orElseThrow();
    }

    private RaftNode<Integer> node(long host, long group) {
        return Objects.requireNonNull(nodes(host).get(group));
    }

    private Map<Long, RaftNode<Integer>> nodes(long host) {
        return Objects.requireNonNull(nodes.get(host));
    }
}
