// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.SnapshotWriter;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalCorruptException;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that have lost acknowledged data recover by themselves, and do no harm meanwhile. */
@Tag("slow")
class RejoinTest {
    private static final Path SEGMENT = Path.of("/member/wal/0000000000000001.wal");
    private static final Duration WHILE = Duration.ofSeconds(20);

    private static Cluster cluster() throws IOException {
        Cluster cluster = Cluster.of(3);
        cluster.awaitLeader();
        propose(cluster, "first", 20);
        cluster.loops.runFor(Duration.ofMillis(1)); // All hear that the last line is committed.
        return cluster;
    }

    private static void propose(Cluster cluster, String name, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(cluster.propose(cluster.awaitLeader(), name + " " + i))
                    .isInstanceOf(ProposalResult.Applied.class);
        }
    }

    private static void startOn(Cluster cluster, long id, MemoryDisk disk) throws IOException {
        cluster.disks.put(id, disk);
        cluster.start(id, GroupStart.NEW);
    }

    private static long follower(Cluster cluster) {
        long leader = cluster.awaitLeader();
        return cluster.running.keySet().stream().filter(id -> id != leader).findFirst()
                .orElseThrow();
    }

    /**
     * Waits until the member's loss is detected, it becomes a learner, and it votes again with all
     * entries.
     */
    private static void awaitRejoin(Cluster cluster, long id) {
        cluster.await(() -> cluster.node(id).status().confState().learners().contains(id),
                "member " + id + " is a learner");
        cluster.await(() -> cluster.node(id).status().votes(), "member " + id + " votes again");
        assertThat(cluster.node(id).status().confState()).isEqualTo(ConfState
                .ofVoters(cluster.running.keySet().stream().sorted().toList()));
        awaitEqual(cluster);
    }

    private static void awaitEqual(Cluster cluster) {
        cluster.await(() -> cluster.running.values().stream()
                .map(one -> one.journal().lines()).distinct().count() == 1, "equal journals");
    }

    /** Checks that the cluster works with only {@code id} and one other member. */
    private static void canElectWith(Cluster cluster, long id) {
        long other = cluster.running.keySet().stream().filter(one -> one != id).findFirst()
                .orElseThrow();
        List<Long> rest = cluster.running.keySet().stream()
                .filter(one -> one != id && one != other).toList();
        rest.forEach(cluster::crash);
        propose(cluster, "last", 1);
    }

    @Test
    void aStartedMemberVotesOnceAMajorityHasTold() throws IOException {
        Cluster cluster = new Cluster(3, builder -> builder);
        cluster.waivesFounders = true;
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.node(1).status().votes()).isFalse();
        cluster.start(2, GroupStart.NEW);
        cluster.awaitLeader();
    }

    @Test
    void aWipedMemberIsFoundOutAndBecomesAVoterAgain() throws IOException {
        Cluster cluster = cluster();
        long wiped = follower(cluster);
        cluster.crash(wiped);
        propose(cluster, "second", 5);
        startOn(cluster, wiped, new MemoryDisk());

        awaitRejoin(cluster, wiped);
        canElectWith(cluster, wiped);
    }

    /**
     * The wiped member catches up, and then gets no more entries. The others commit its promotion, and cut their logs behind it. So the
     * member becomes a voter by a snapshot, which does not name the token of its loss.
     */
    @Test
    void aMemberWhosePromotionComesInASnapshotVotesAgain() throws IOException {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(5).catchUpEntries(1));
        propose(cluster, "first", 20);
        long leader = cluster.awaitLeader();
        long wiped = follower(cluster);
        Supplier<ConfState> members = () -> cluster.node(leader).status().confState();
        cluster.crash(wiped);
        startOn(cluster, wiped, new MemoryDisk());
        cluster.await(() -> members.get().learners().contains(wiped), "a learner");
        long demotion = cluster.node(leader).status().last().index();
        cluster.loses = parcel -> parcel.to() == wiped
                && cluster.node(leader).status().last().index() > demotion;
        cluster.await(() -> members.get().voters().contains(wiped), "a voter");
        propose(cluster, "second", 20);
        // The first leader would keep its log for the member.
        cluster.succeed(cluster.node(leader).transferLeadership(1 + 2 + 3 - leader - wiped));
        cluster.hub.cut(wiped, cluster.awaitLeader());
        cluster.loops.runFor(WHILE);
        propose(cluster, "third", 20);
        assertThat(cluster.node(wiped).status().votes()).isFalse();

        cluster.loses = _ -> false;
        cluster.hub.heal();

        cluster.await(() -> cluster.node(wiped).status().votes(), "the member votes again");
        awaitEqual(cluster);
        canElectWith(cluster, wiped);
    }

    @Test
    void aWipedLeaderIsFoundOutToo() throws IOException {
        Cluster cluster = cluster();
        long wiped = cluster.awaitLeader();
        cluster.crash(wiped);
        startOn(cluster, wiped, new MemoryDisk());

        awaitRejoin(cluster, wiped);
        canElectWith(cluster, wiped);
    }

    /** The host needs no restart, so its other groups keep running. */
    @Test
    void aGroupThatHasStoppedIsRepairedOnTheSameHostOnceItIsDiscarded() throws IOException {
        Cluster cluster = cluster();
        long stopped = follower(cluster);
        RaftHost host = cluster.running(stopped).host();
        cluster.result(cluster.node(stopped).stop());
        propose(cluster, "second", 5);

        host.discard(1);
        cluster.running.put(stopped, cluster.startGroup(stopped, 1, GroupStart.JOIN));
        awaitRejoin(cluster, stopped);
        canElectWith(cluster, stopped);
    }

    /** A cluster that member 1 began alone, and that has grown to {@code size} members. */
    private static Cluster grown(int size, boolean earlyElection) throws IOException {
        Cluster cluster = Cluster.of(1, builder -> builder.earlyElection(earlyElection));
        for (long id = 2; id <= size; id++) {
            cluster.start(id, GroupStart.JOIN);
            assertThat(cluster.result(cluster.node(cluster.awaitLeader()).membership()
                    .addVoter(new Member(id, List.of()), WHILE)))
                    .isInstanceOf(ChangeResult.Done.class);
        }
        propose(cluster, "first", 20);
        return cluster;
    }

    private static List<Long> removals(Cluster cluster) {
        List<Long> told = new ArrayList<>();
        cluster.running.forEach((id, member) -> member.node().addObserver(new RaftObserver() {
            @Override
            public void removedBy(long peer) {
                told.add(id);
            }
        }));
        return told;
    }

    private static void awaitLeftBehind(Cluster cluster, long id) {
        AtomicReference<Throwable> why = new AtomicReference<>();
        cluster.node(id).addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                why.set(failure.orElseThrow());
            }
        });
        cluster.await(() -> why.get() != null, "it hears the one who leads");
        assertThat(why.get()).isInstanceOfSatisfying(LeftBehindException.class,
                left -> assertThat(left.leader().id()).isEqualTo(cluster.leader()));
    }

    /**
     * If the wiped member elects itself at once, it must not tell the others that they were
     * removed. If it hears their leader first, it must not follow that leader and vote as if it had
     * lost no data.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWipedMemberThatBeganAloneStopsAndTheOthersGoOn(boolean earlyElection)
            throws IOException {
        Cluster cluster = grown(3, earlyElection);
        cluster.crash(1);
        cluster.awaitLeader();
        List<Message> answers = new ArrayList<>();
        cluster.overhears = message -> {
            if (message.from() == 1) {
                answers.add(message);
            }
        };
        List<Long> removed = removals(cluster);
        startOn(cluster, 1, new MemoryDisk());
        awaitLeftBehind(cluster, 1);
        propose(cluster, "second", 1);
        cluster.loops.runFor(WHILE);
        assertThat(removed).isEmpty();
        assertThat(answers).isEmpty();

        cluster.crash(1);
        cluster.disks.put(1L, new MemoryDisk());
        cluster.start(1, GroupStart.JOIN);
        cluster.await(() -> cluster.node(1).status().votes()
                && cluster.node(1).status().confState().voters().size() == 3, "votes again");
        awaitEqual(cluster);
    }

    /**
     * Its state machine restarts with the initial membership, and learns of the other members from
     * the log.
     */
    @Test
    void aMemberThatBeganAloneAsksTheOthersLikeAnyOther() throws IOException {
        Cluster cluster = grown(3, true);
        cluster.crash(1);
        cluster.loses = _ -> true;
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.node(1).status().confState().voters()).hasSize(3);
        assertThat(cluster.node(1).status().votes()).isFalse();
        cluster.loses = _ -> false;
        cluster.await(() -> cluster.node(1).status().votes(), "the others tell");
    }

    /**
     * The two remaining members must elect a leader, although they have different configurations.
     */
    @Test
    void memberThatMissedAReplacementHelpsToElectALeader() throws IOException {
        Cluster cluster = cluster();
        long away = follower(cluster);
        long dead = cluster.running.keySet().stream()
                .filter(id -> id != away && id != cluster.leader()).findFirst().orElseThrow();
        cluster.crash(away);
        cluster.start(4, GroupStart.JOIN);
        CompletableFuture<ChangeResult> replaced = cluster.node(cluster.leader()).membership()
                .replace(dead, new Member(4, List.of()), WHILE);
        assertThat(cluster.result(replaced)).isInstanceOf(ChangeResult.Done.class);
        cluster.stop(dead);
        cluster.crash(cluster.awaitLeader());
        cluster.start(away, GroupStart.NEW);
        propose(cluster, "second", 1);
        awaitEqual(cluster);
    }

    /**
     * Otherwise the copy would rejoin with entries that it wrote alone, and mistake them for the
     * group's.
     */
    @Test
    void aCopyOfAMemberThatWasAloneWithALearnerStops() throws IOException {
        Cluster cluster = Cluster.of(1);
        cluster.start(2, GroupStart.JOIN);
        Membership first = cluster.node(cluster.awaitLeader()).membership();
        cluster.succeed(first.addLearner(new Member(2, List.of())));
        propose(cluster, "first", 5);
        MemoryDisk old = cluster.disk(1).copy();
        cluster.await(() -> cluster.result(first.promote(2)) instanceof ChangeResult.Done,
                "a voter");
        cluster.start(3, GroupStart.JOIN);
        cluster.succeed(first.addVoter(new Member(3, List.of()), WHILE));
        propose(cluster, "second", 5);
        cluster.succeed(cluster.node(1).transferLeadership(2));
        cluster.crash(1);
        cluster.loses = parcel -> Set.of(parcel.from(), parcel.to()).equals(Set.of(1L, 3L));
        startOn(cluster, 1, old);
        awaitLeftBehind(cluster, 1);
    }

    /** A peer's message may arrive before the node loop has begun the group. */
    @Test
    void aMemberAbstainsBeforeItHearsAnything() throws IOException {
        Cluster cluster = Cluster.of(3);
        List<Message> granted = new ArrayList<>();
        cluster.overhears = message -> {
            if (message instanceof Message.VoteResponse answer && answer.granted()) {
                granted.add(answer);
            }
        };
        assertThat(cluster.node(1)
                .running().gate()
                .receive(new Message.VoteRequest(2, 1, 9, new EntryId(8, 99), false)))
                .isTrue();
        cluster.loops.runFor(Duration.ofMillis(1));
        assertThat(granted).isEmpty();
    }

    @Test
    void wipedMemberThatBeganAloneAbstainsUntilAnOperatorRecoversIt() throws IOException {
        Cluster cluster = grown(2, true);
        cluster.crash(1);
        List<Long> removed = removals(cluster);
        cluster.loses = _ -> true;
        startOn(cluster, 1, new MemoryDisk());
        cluster.await(() -> cluster.node(1).status().isLeader(), "its own history");
        cluster.loses = _ -> false;
        cluster.loops.runFor(WHILE);
        assertThat(cluster.leader()).isZero();
        assertThat(removed).isEmpty();

        cluster.crash(2);
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.leader()).as("the proof is durable").isZero();

        RecoveryPlan plan = cluster.result(cluster.node(1).planRecovery());
        cluster.result(cluster.running(1).host().stop(1));
        cluster.running(1).host().recover(plan);
        cluster.running.put(1L, cluster.startGroup(1, 1, GroupStart.NEW));
        assertThat(cluster.awaitLeader()).as("the other one is given up").isEqualTo(1);
    }

    /** The removed member knows an older run of the voter than the other members had reported. */
    @Test
    void theLastVoterGoesOnWhateverARemovedOneKnowsOfIt() throws IOException {
        Cluster cluster = Cluster.of(5);
        cluster.awaitLeader();
        cluster.loops.runFor(Duration.ofSeconds(2));
        cluster.crash(5);
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(Duration.ofSeconds(2));
        cluster.crash(1);
        startOn(cluster, 1, new MemoryDisk());
        cluster.await(() -> cluster.node(1).status().confState().learners().contains(1L),
                "a learner");
        cluster.await(() -> cluster.node(1).status().votes(), "votes again");
        cluster.await(() -> cluster.result(cluster.node(cluster.awaitLeader())
                .transferLeadership(1)) instanceof TransferResult.Transferred, "it leads");
        for (long id = 5; id > 1; id--) {
            assertThat(cluster.result(cluster.node(1).membership().remove(id)))
                    .isInstanceOf(ChangeResult.Done.class);
            if (id != 5) {
                cluster.stop(id);
            }
        }
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        assertThat(cluster.awaitLeader()).isEqualTo(1);

        cluster.start(5, GroupStart.NEW);
        List<Long> removed = removals(cluster);
        cluster.await(() -> removed.contains(5L), "the other one hears that it was removed");
        assertThat(cluster.loops.runUntil(() -> !cluster.node(1).status().isLeader(), WHILE))
                .isFalse();
    }

    /** All members start from backups that were taken one after the other, while clients wrote. */
    @Test
    void membersLogThatNoLeaderCanBeElected() throws IOException {
        Cluster cluster = cluster();
        Map<Long, MemoryDisk> copies = new TreeMap<>();
        for (long id = 1; id <= 3; id++) {
            copies.put(id, cluster.disk(id).copy());
            propose(cluster, "more " + id, 5);
            cluster.loops.runFor(Duration.ofSeconds(12));
        }
        for (long id = 1; id <= 3; id++) {
            cluster.crash(id);
        }
        try (LogLines lines = new LogLines()) {
            for (long id = 1; id <= 3; id++) {
                startOn(cluster, id, Objects.requireNonNull(copies.get(id)));
            }
            cluster.loops.runFor(WHILE);
            assertThat(lines.beginningWith("nobody can be elected any more"))
                    .hasSizeBetween(1, 3);
        }
        assertThat(cluster.running.keySet())
                .flatMap(id -> GroupInternals.of(cluster.node(id)).facts())
                .anyMatch(
                        fact -> fact instanceof MemberProblem.NoLeader none && none.isUnelectable())
                .anyMatch(MemberProblem.LostData.class::isInstance);
        assertThat(cluster.leader()).isZero();
    }

    /**
     * Two of five members are recovering as learners. A third loses its disk too and does not hear
     * the leader, so it cannot know that the two are no longer voters.
     */
    @Test
    void whileAMajorityRepairsMembersNobodyIsAdvisedToGiveUp() throws IOException {
        Cluster cluster = Cluster.of(5);
        long leader = cluster.awaitLeader();
        propose(cluster, "first", 5);
        List<Long> followers = cluster.running.keySet().stream().filter(id -> id != leader)
                .toList();
        Set<Long> behind = new TreeSet<>();
        cluster.loses = parcel -> behind.contains(parcel.to())
                && parcel.message().filter(Message.AppendRequest.class::isInstance).isPresent();
        try (LogLines lines = LogLines.ofAll()) {
            for (long id : followers.subList(0, 2)) {
                cluster.crash(id);
                behind.add(id);
                startOn(cluster, id, new MemoryDisk());
                cluster.await(() -> cluster.node(leader).status().confState().learners()
                        .contains(id), "member " + id + " is a learner");
            }
            long last = followers.get(2);
            cluster.crash(last);
            cluster.hub.cut(leader, last);
            startOn(cluster, last, new MemoryDisk());
            cluster.loops.runFor(WHILE);
            cluster.loses = _ -> false;
            cluster.hub.heal();
            cluster.hub.connect(leader, last);
            cluster.await(() -> cluster.running.values().stream()
                    .allMatch(one -> one.node().status().votes()), "all vote again");
            assertThat(lines.advisingToGiveAMemberUp()).isEmpty();
        }
    }

    /**
     * The other members were started with empty directories, and have begun a new group without it.
     */
    @Test
    void aMemberThatAloneWasRestoredWithoutAHistoryIdSetsItsDataAside() throws IOException {
        Cluster cluster = new Cluster(3, builder -> builder);
        cluster.waivesFounders = true;
        restore(cluster.disk(1));
        cluster.start(2, GroupStart.NEW);
        cluster.start(3, GroupStart.NEW);
        propose(cluster, "new", 1);

        cluster.start(1, GroupStart.NEW);
        assertThat(cluster.journal(1).lines()).containsExactly("old");
        cluster.await(() -> cluster.journal(1).lines().equals(cluster.journal(2).lines()),
                "its repair");
        assertThat(cluster.disk(1).listDirectories(Path.of("/member/snap/set-aside"))).hasSize(1);
        propose(cluster, "newer", 1);
    }

    private static void restore(MemoryDisk disk) throws IOException {
        AppliedState at = new AppliedState(new EntryId(1, 1_000),
                ConfState.ofVoters(List.of(1L, 2L, 3L)));
        WalIdentity identity = new WalIdentity(7, 1);
        Journal state = new Journal();
        state.initialize(at);
        state.apply(List.of(new Command(at.last(), Journal.line("old"))));
        try (SnapshotWriter out = SnapshotStore
                .open(disk, Path.of("/member/snap"), identity, 1)
                .begin(1, at.last(), at.confState(), 0)) {
            state.snapshot().writeTo(out);
            out.commit();
        }
        try (Wal wal = Wal.open(disk, Path.of("/member/wal"),
                new WalConfig(1 << 16, 1 << 14, 1 << 15), identity).wal()) {
            wal.mark(1, new SnapshotMark(at.last(), at.confState()));
            wal.append(1, new HardState(1, 0, at.index()), List.of());
            wal.force();
        }
    }

    /**
     * While member 1 is down, member 4 joins and becomes the leader. Member 1 restarts without
     * knowing member 4, and its first messages to that leader are lost. It must still catch up.
     */
    @Test
    void aMemberThatWasDownWhileTheLeaderWasAddedCatchesUp() throws IOException {
        Cluster cluster = cluster();
        cluster.crash(1);
        cluster.start(4, GroupStart.JOIN);
        assertThat(cluster.result(cluster.node(cluster.awaitLeader()).membership()
                .addVoter(new Member(4, List.of()), WHILE))).isInstanceOf(ChangeResult.Done.class);
        assertThat(cluster.result(cluster.node(cluster.awaitLeader()).transferLeadership(4)))
                .isInstanceOf(TransferResult.Transferred.class);
        cluster.loses = parcel -> parcel.from() == 1 && parcel.to() == 4; // Only at its start.
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(Duration.ofMillis(50));
        cluster.loses = _ -> false;

        awaitEqual(cluster);
    }

    /**
     * Member 4 joins and becomes the leader. Member 1 then loses its disk, and knows only the three
     * initial members. It must recover through a leader that its configuration lacks.
     */
    @Test
    void aWipedMemberThatWasNeverToldOfTheLeaderComesBack() throws IOException {
        Cluster cluster = cluster();
        cluster.start(4, GroupStart.JOIN);
        assertThat(cluster.result(cluster.node(cluster.awaitLeader()).membership()
                .addVoter(new Member(4, List.of()), WHILE))).isInstanceOf(ChangeResult.Done.class);
        assertThat(cluster.result(cluster.node(cluster.awaitLeader()).transferLeadership(4)))
                .isInstanceOf(TransferResult.Transferred.class);
        cluster.crash(1);
        startOn(cluster, 1, new MemoryDisk());
        assertThat(cluster.node(1).status().confState().voters()).doesNotContain(4L);

        awaitRejoin(cluster, 1);
    }

    /**
     * When group 2 starts, the peers have already accepted the new run. They no longer know how far
     * the old run's log went.
     */
    @Test
    void aGroupThatIsStartedAfterItsHostHasFoundALossHasLostToo() throws IOException {
        Cluster cluster = Cluster.of(3);
        for (long id = 1; id <= 3; id++) {
            cluster.startGroup(id, 2, GroupStart.NEW);
        }
        propose(cluster, "second", 2); // With the second line, all store that the change is over.
        cluster.loops.runFor(Duration.ofMillis(1));
        for (long id = 1; id <= 3; id++) {
            cluster.crash(id);
        }
        cluster.disks.put(1L, new MemoryDisk());
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        cluster.startGroup(2, 2, GroupStart.NEW);
        cluster.startGroup(3, 2, GroupStart.NEW);
        cluster.await(() -> cluster.node(1).status().votes(), "repaired");

        RaftNode<Integer> second = cluster.startGroup(1, 2, GroupStart.NEW).node();
        cluster.await(() -> second.status().confState().learners().contains(1L), "a learner");
        cluster.await(() -> second.status().votes(), "votes again");
    }

    /**
     * The host has more groups than a record or a report can list. It crashes in the middle of
     * their recovery.
     */
    @Test
    @Tag("thorough")
    void aWipedHostRecoversAnyNumberOfGroups() throws IOException {
        Cluster cluster = Cluster.of(3);
        List<RaftNode<Integer>> nodes = List.of();
        for (long id = 1; id <= 3; id++) {
            nodes = startMany(cluster, id);
        }
        awaitAll(cluster, nodes, status -> status.leader() != 0 && status.votes());
        cluster.crash(3);
        nodes.forEach(node -> cluster.result(node.stop()));
        startOn(cluster, 3, new MemoryDisk());
        List<RaftNode<Integer>> wiped = startMany(cluster, 3);
        cluster.await(() -> wiped.get(0).running().reported().votingRight().votes(),
                "the first groups recover");
        assertThat(wiped.getLast().status().votes()).isFalse();
        cluster.crash(3);
        wiped.forEach(node -> cluster.result(node.stop()));

        cluster.start(3, GroupStart.NEW);
        List<RaftNode<Integer>> again = startMany(cluster, 3);
        cluster.await(() -> again.getLast().status().confState().learners().contains(3L),
                "the last group has not forgotten its loss");
        awaitAll(cluster, again,
                status -> status.votes() && status.confState().voters().contains(3L));
    }

    private static List<RaftNode<Integer>> startMany(Cluster cluster, long id) throws IOException {
        List<RaftNode<Integer>> nodes = new ArrayList<>();
        for (long group = 2; group <= 600; group++) {
            nodes.add(cluster.startGroup(id, group, GroupStart.NEW).node());
        }
        return nodes;
    }

    private static void awaitAll(Cluster cluster, List<RaftNode<Integer>> nodes,
            Predicate<RaftStatus> reached) {
        nodes.forEach(node -> cluster.await(() -> reached.test(node.status()), "all groups"));
    }

    /**
     * A member loses its disk and recovers while a peer is down. That peer returns, and still knows
     * the run before the loss. The member must not treat this as a second loss: it keeps its vote,
     * also after a restart.
     */
    @Test
    void recoveredMemberIgnoresALateReportOfItsLoss() throws IOException {
        Cluster cluster = Cluster.of(5);
        long leader = cluster.awaitLeader();
        long wiped = leader % 5 + 1;
        long late = wiped % 5 + 1;
        propose(cluster, "first", 20);
        cluster.loops.runFor(Duration.ofSeconds(2));
        cluster.crash(late);
        cluster.crash(wiped);
        startOn(cluster, wiped, new MemoryDisk());
        cluster.await(() -> cluster.node(wiped).status().confState().learners().contains(wiped),
                "a learner");
        cluster.await(() -> cluster.node(wiped).status().votes(), "votes again");

        cluster.start(late, GroupStart.NEW);
        assertThat(cluster.loops.runUntil(() -> !cluster.node(wiped).status().votes(), WHILE))
                .isFalse();
        awaitEqual(cluster);
        cluster.crash(wiped);
        cluster.start(wiped, GroupStart.NEW);
        awaitVoteAtOnce(cluster, wiped);
    }

    private static void awaitVoteAtOnce(Cluster cluster, long id) {
        assertThat(cluster.loops.runUntil(() -> cluster.node(id).status().votes(),
                Duration.ofMillis(300)))
                .isTrue();
    }

    @Test
    void aMemberRestoredFromAnOlderCopyBecomesAVoterAgain() throws IOException {
        Cluster cluster = cluster();
        long restored = follower(cluster);
        cluster.crash(restored);
        MemoryDisk old = cluster.disk(restored).copy();
        cluster.start(restored, GroupStart.NEW);
        propose(cluster, "second", 30);
        cluster.crash(restored);
        startOn(cluster, restored, old);

        awaitRejoin(cluster, restored);
        canElectWith(cluster, restored);
    }

    @Test
    void aCopyOfTheSameRunIsFoundOutByHowFarItsLogWas() throws IOException {
        Cluster cluster = cluster();
        long restored = follower(cluster);
        MemoryDisk old = cluster.disk(restored).copy();
        propose(cluster, "second", 30);
        cluster.loops.runFor(Duration.ofSeconds(2));
        cluster.crash(restored);
        startOn(cluster, restored, old);

        awaitRejoin(cluster, restored);
    }

    /**
     * The peers must have stored how far the member's log went. Otherwise they would know only its
     * run after their restart.
     */
    @Test
    void restartedPeersDetectAnOlderCopyOfTheSameRun() throws IOException {
        Cluster cluster = cluster();
        long restored = follower(cluster);
        MemoryDisk old = cluster.disk(restored).copy();
        propose(cluster, "second", 30);
        cluster.loops.runFor(Duration.ofSeconds(12));
        for (long id = 1; id <= 3; id++) {
            cluster.crash(id);
        }
        for (long id = 1; id <= 3; id++) {
            startOn(cluster, id, id == restored ? old : cluster.disk(id));
        }

        awaitRejoin(cluster, restored);
        canElectWith(cluster, restored);
    }

    /** Returns a copy of the disk from when the member was under repair. */
    private static MemoryDisk wipeAndRepair(Cluster cluster, long id) throws IOException {
        cluster.crash(id);
        startOn(cluster, id, new MemoryDisk());
        cluster.await(() -> cluster.node(cluster.awaitLeader()).status().confState().learners()
                .contains(id), "a learner");
        MemoryDisk underRepair = cluster.disk(id).copy();
        awaitRejoin(cluster, id);
        return underRepair;
    }

    /** The earlier recovery does not cover the data that the member has lost since. */
    @Test
    void aCopyFromBeforeItWasRepairedIsRepairedAgain() throws IOException {
        Cluster cluster = cluster();
        long wiped = follower(cluster);
        MemoryDisk old = wipeAndRepair(cluster, wiped);
        propose(cluster, "second", 30);
        cluster.crash(wiped);
        startOn(cluster, wiped, old);

        awaitRejoin(cluster, wiped);
        canElectWith(cluster, wiped);
    }

    /**
     * The copy does not remember the member's latest run. If it voted before that run is known to
     * be over, it would then lose its vote again.
     */
    @Test
    void aCopyIsRepairedOnceItIsTakenForThePresentRun() throws IOException {
        Cluster cluster = cluster();
        long wiped = follower(cluster);
        MemoryDisk old = wipeAndRepair(cluster, wiped);
        cluster.crash(wiped);
        startOn(cluster, wiped, cluster.disk(wiped));
        awaitVoteAtOnce(cluster, wiped);
        cluster.crash(wiped);
        startOn(cluster, wiped, old);

        awaitRejoin(cluster, wiped);
        assertThat(cluster.loops.runUntil(() -> !cluster.node(wiped).status().votes(),
                Duration.ofSeconds(9)))
                .isFalse();
    }

    /**
     * After the removal, the wiped member would be one of two voters, and its acknowledgements do
     * not count. So the leader may remove the other voter only after the recovery.
     */
    @Test
    void memberThatLostDataDoesNotCountForTheQuorumAfterARemoval() throws IOException {
        Cluster cluster = cluster();
        long leader = cluster.awaitLeader();
        long wiped = follower(cluster);
        long other = 6 - leader - wiped;
        cluster.crash(wiped);
        CompletableFuture<ChangeResult> removed = cluster.node(leader).membership().remove(other);
        startOn(cluster, wiped, new MemoryDisk());

        boolean isRemoved = cluster.result(removed) instanceof ChangeResult.Done;
        if (isRemoved) {
            cluster.stop(other);
        }
        propose(cluster, "last", 1);
        cluster.await(() -> cluster.node(wiped).status().votes(), "votes again");
    }

    @Test
    void aMemberThatWasOnlyDownVotesAtOnce() throws IOException {
        Cluster cluster = cluster();
        long down = follower(cluster);
        cluster.crash(down);
        propose(cluster, "second", 5);
        cluster.start(down, GroupStart.NEW);
        awaitVoteAtOnce(cluster, down);
    }

    /**
     * The member sets nothing aside: a file may be intact although one read has failed, and other
     * members may have the same problem.
     */
    @Test
    void aReadThatFailsRefusesTheStartAndLosesNothing() throws IOException {
        Cluster cluster = cluster();
        long down = follower(cluster);
        cluster.crash(down);
        cluster.disk(down).failReads(1);
        assertThatThrownBy(() -> cluster.start(down, GroupStart.NEW))
                .isInstanceOf(IOException.class).hasMessageContaining("read failed");
        cluster.peers(down).close();
        assertThat(setAside(cluster, down)).isEmpty();
        cluster.start(down, GroupStart.NEW);
        awaitVoteAtOnce(cluster, down);
    }

    @Test
    void aSegmentThatIsMissingForAMomentIsNotDamaged() throws IOException {
        Cluster cluster = cluster();
        long down = follower(cluster);
        cluster.crash(down);
        Set<DiskCall> failing = EnumSet.of(DiskCall.OPEN);
        cluster.disk(down).faults((call, path) -> path.equals(SEGMENT) && failing.remove(call)
                ? Optional.of(new DiskFault(DiskError.ENOENT, DiskFault.Done.NOTHING))
                : Optional.empty());
        cluster.start(down, GroupStart.NEW);
        assertThat(failing).isEmpty();
        assertThat(setAside(cluster, down)).isEmpty();
        awaitVoteAtOnce(cluster, down);
    }

    private static List<String> setAside(Cluster cluster, long id) throws IOException {
        return cluster.disk(id).list(Path.of("/member/wal")).stream()
                .filter(name -> name.endsWith(".damaged")).toList();
    }

    /** No other member could replace the log. */
    @Test
    void theDamagedLogOfTheOnlyVoterIsNotSetAside() throws IOException {
        Cluster cluster = Cluster.of(1);
        propose(cluster, "first", 20);
        assertDamageIsRefused(cluster, 1);
    }

    @Test
    void theDamagedLogOfTheLastRemainingVoterIsNotSetAside() throws IOException {
        Cluster cluster = Cluster.of(2);
        long left = cluster.awaitLeader();
        propose(cluster, "first", 20);
        assertThat(cluster.result(cluster.node(left).membership().remove(3 - left)))
                .isInstanceOf(ChangeResult.Done.class);
        cluster.stop(3 - left);
        assertDamageIsRefused(cluster, left);
    }

    private static void assertDamageIsRefused(Cluster cluster, long id) throws IOException {
        cluster.loops.runFor(Duration.ofMillis(1));
        cluster.crash(id);
        cluster.disk(id).flipBit(SEGMENT, 700, 3);
        assertThatThrownBy(() -> cluster.start(id, GroupStart.NEW))
                .isInstanceOf(WalCorruptException.class);
        assertThat(setAside(cluster, id)).isEmpty();

        cluster.peers(id).close();
        cluster.disk(id).flipBit(SEGMENT, 700, 3); // As from a backup.
        cluster.start(id, GroupStart.NEW);
        assertThat(cluster.propose(cluster.awaitLeader(), "last"))
                .isInstanceOf(ProposalResult.Applied.class);
        assertThat(cluster.journal(id).lines()).contains("first 19", "last");
    }

    /** The member recovers although its list of initial members names no peer. */
    @Test
    void aMemberThatIsNoLongerAloneIsRepaired() throws IOException {
        Cluster cluster = Cluster.of(1);
        propose(cluster, "first", 20);
        cluster.start(2, GroupStart.JOIN);
        assertThat(cluster.result(cluster.node(1).membership()
                .addVoter(new Member(2, List.of()), Duration.ofSeconds(20))))
                .isInstanceOf(ChangeResult.Done.class);
        cluster.start(3, GroupStart.JOIN);
        assertThat(cluster.result(cluster.node(1).membership()
                .addVoter(new Member(3, List.of()), Duration.ofSeconds(20))))
                .isInstanceOf(ChangeResult.Done.class);
        propose(cluster, "second", 2); // With the second line, all store that the change is over.
        cluster.loops.runFor(Duration.ofMillis(1));
        for (long id = 1; id <= 3; id++) {
            cluster.crash(id);
        }
        cluster.disk(1).flipBit(SEGMENT, 700, 3);
        cluster.start(1, GroupStart.NEW);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.node(1).status().votes()).isFalse();

        cluster.start(2, GroupStart.JOIN);
        cluster.start(3, GroupStart.JOIN);
        awaitRejoin(cluster, 1);
    }

    @Test
    void aDamagedLogIsRepairedByThePeers() throws IOException {
        for (long offset = 64; offset < 3000; offset += 293) {
            Cluster cluster = cluster();
            long damaged = follower(cluster);
            cluster.crash(damaged);
            cluster.disk(damaged).flipBit(SEGMENT, offset, 3);
            propose(cluster, "second", 5);
            cluster.start(damaged, GroupStart.NEW);

            awaitRejoin(cluster, damaged);
            assertThat(cluster.journal(damaged).lines()).contains("first 19", "second 4");
        }
    }

    /**
     * The member must not mistake any zeroed sector for a torn write, because it would then
     * truncate the log.
     */
    @Test
    void aZeroedSectorDoesNotVoteForAMemberThatLagged() throws IOException {
        for (long at = 0; at < 3072; at += 512) {
            long zeroedAt = at;
            comesBackWithoutHarm("sector at " + at, cluster(),
                    disk -> disk.zeroSector(SEGMENT, zeroedAt));
        }
    }

    @Test
    void aLogWithoutItsLastSegmentDoesNotVoteForAMemberThatLagged() throws IOException {
        Cluster cluster = cluster();
        propose(cluster, "x".repeat(4_000), 20);
        comesBackWithoutHarm("no last segment", cluster, disk -> {
            Path log = Objects.requireNonNull(SEGMENT.getParent());
            List<String> segments = disk.list(log).stream().filter(name -> name.endsWith(".wal"))
                    .toList();
            assertThat(segments).hasSizeGreaterThan(1);
            disk.delete(log.resolve(segments.getLast()));
        });
    }

    private interface Blow {
        void strike(MemoryDisk disk) throws IOException;
    }

    private static void comesBackWithoutHarm(String damage, Cluster cluster, Blow blow)
            throws IOException {
        long down = cluster.awaitLeader();
        long lags = follower(cluster);
        long damaged = cluster.running.keySet().stream().filter(id -> id != down && id != lags)
                .findFirst().orElseThrow();
        cluster.hub.isolate(lags);
        assertThat(cluster.propose(down, "acknowledged"))
                .isInstanceOf(ProposalResult.Applied.class);
        cluster.crash(down);
        cluster.crash(damaged);
        cluster.hub.heal();
        blow.strike(cluster.disk(damaged));
        cluster.start(damaged, GroupStart.NEW);

        cluster.loops.runFor(WHILE);
        assertThat(cluster.leader()).as(damage).isZero();

        cluster.start(down, GroupStart.NEW);
        awaitRejoin(cluster, damaged);
        assertThat(cluster.journal(lags).lines()).contains("acknowledged");
    }

    @Test
    void aPairWithADamagedMemberHaltsInsteadOfForgetting() throws IOException {
        Cluster cluster = Cluster.of(2);
        propose(cluster, "first", 20);
        long damaged = follower(cluster);
        cluster.crash(damaged);
        cluster.disk(damaged).flipBit(SEGMENT, 700, 3);
        cluster.start(damaged, GroupStart.NEW);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.node(damaged).status().votes()).isFalse();
    }

    /**
     * The peer crashes just after its answer. So it must have stored the member's run before it
     * answered.
     */
    @Test
    void peerStoresAMembersRunBeforeItAnswers() throws IOException {
        Cluster cluster = new Cluster(2, builder -> builder);
        cluster.stalls.forcesTake(2, Duration.ofSeconds(1));
        cluster.overhears = message -> {
            if (message.from() == 1 && message instanceof Message.PreVoteRequest) {
                cluster.disk(2).crash();
            }
        };
        cluster.start(1, GroupStart.NEW);
        cluster.start(2, GroupStart.NEW);
        cluster.await(() -> cluster.disk(2).isCrashed(), "the first one votes");
        cluster.overhears = _ -> {};
        cluster.crash(1);
        cluster.crash(2);
        startOn(cluster, 1, new MemoryDisk());
        cluster.start(2, GroupStart.NEW);
        try (LogLines log = new LogLines()) {
            cluster.loops.runFor(WHILE);
            assertThat(log.beginningWith("member has lost data")).singleElement().asString()
                    .contains("Peer 2 saw this member start before (start number 1)");
        }
    }

    /**
     * Only member 2 knows the first run of member 1, which then loses its disk. Member 1 hears
     * member 2 but cannot reach it. The answer of member 3 makes a majority, but member 1 must wait
     * for member 2, which proves the loss.
     */
    @Test
    void wipedMemberWaitsForAPeerThatKnowsItsEarlierRun() throws IOException {
        Cluster cluster = new Cluster(3, builder -> builder);
        cluster.waivesFounders = true;
        cluster.hub.cut(1, 3);
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        cluster.awaitLeader();
        cluster.crash(1);
        cluster.hub.heal();
        cluster.hub.cut(1, 2);
        startOn(cluster, 1, new MemoryDisk());
        cluster.loops.runFor(WHILE);
        assertThat(cluster.node(1).status().votes()).isFalse();

        cluster.hub.heal();
        cluster.hub.connect(1, 2);
        awaitRejoin(cluster, 1);
    }

    /**
     * A leader that is cut off appends an entry, which its successor may replace. If it reported
     * that entry as durable, its shorter log would later look like a loss of data, and cost it its
     * vote.
     */
    @Test
    void uncommittedEntriesAreNotReportedAsDurable() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader, "a");
        for (long id = 1; id <= 3; id++) {
            cluster.hub.cut(leader, id);
        }
        CompletableFuture<?> _ = cluster.node(leader).propose(Journal.line("alone"));
        cluster.loops.runFor(Duration.ofMillis(50));

        RaftStatus alone = cluster.node(leader).status();
        assertThat(alone.last().index()).isGreaterThan(alone.commit());
        assertThat(cluster.node(leader).running().reported().storage().durable())
                .isEqualTo(new EntryId(alone.term(), alone.commit()));
    }
}
