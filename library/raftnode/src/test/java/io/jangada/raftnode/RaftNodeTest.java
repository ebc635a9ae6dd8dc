// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.DropReason;
import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class RaftNodeTest {
    private static final ConfChange ADDS_A_LEARNER = new ConfChange.V1(0,
            new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, 9), Bytes.EMPTY);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final Duration ONE_TICK = Duration.ofMillis(100);
    private static final Path SNAPSHOTS = Path.of("/member/snap");

    @Test
    void threeMembersElectAndApplyTheSame() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;

        assertThat(cluster.propose(leader, "a")).isInstanceOf(ProposalResult.Applied.class);
        cluster.await(() -> cluster.node(follower).status().leader() == leader, "follows");
        assertThat(cluster.propose(follower, "b"))
                .isInstanceOfSatisfying(ProposalResult.Applied.class,
                        applied -> assertThat(applied.result()).isEqualTo(2));
        for (long id = 1; id <= 3; id++) {
            Journal journal = cluster.journal(id);
            cluster.await(() -> journal.lines().equals(List.of("a", "b")), "applied everywhere");
        }
    }

    @Test
    void aCrashedLeaderLosesNothingAcknowledged() throws Exception {
        Cluster cluster = Cluster.of(3);
        List<String> acknowledged = new ArrayList<>();
        for (int round = 0; round < 4; round++) {
            long leader = cluster.awaitLeader();
            for (int i = 0; i < 5; i++) {
                String line = round + "." + i;
                assertThat(cluster.propose(leader, line))
                        .isInstanceOf(ProposalResult.Applied.class);
                acknowledged.add(line);
            }
            CompletableFuture<?> _ = cluster.node(leader)
                    .propose(Journal.line("in flight " + round));
            cluster.crash(leader);
            cluster.awaitLeader();
            cluster.start(leader, GroupStart.NEW);
        }
        cluster.awaitLeader();
        cluster.write(cluster.leader(), "end");
        for (long id = 1; id <= 3; id++) {
            Journal journal = cluster.journal(id);
            cluster.await(() -> journal.lines().contains("end"), "caught up");
            assertThat(journal.lines()).containsSubsequence(acknowledged);
            assertThat(journal.lines()).isEqualTo(cluster.journal(1).lines());
        }
    }

    /** If such an entry reached the log, it would stop every member that applies it. */
    @Test
    void forwardedProposalOfAnUnknownFormatIsDropped() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        ConfChange change = new ConfChange.V1(0,
                new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, 4), Bytes.utf8("?"));
        for (Entry unknown : List.of(Entry.proposed(EntryType.NORMAL, Bytes.utf8("?")),
                Entry.proposed(EntryType.CONF_CHANGE, ConfChangeCodec.encode(change)))) {
            assertThat(cluster.node(leader).running().gate()
                    .receive(new Message.Propose(leader % 3 + 1, leader, List.of(unknown))))
                    .isFalse();
        }
        assertThat(cluster.propose(leader, "line")).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void allCrashAtOnceAndLoseNothingAcknowledged() throws Exception {
        Cluster cluster = Cluster.of(3);
        for (int i = 0; i < 20; i++) {
            assertThat(cluster.propose(cluster.awaitLeader(), "line " + i))
                    .isInstanceOf(ProposalResult.Applied.class);
        }
        for (long id = 1; id <= 3; id++) {
            cluster.crash(id);
        }
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, GroupStart.NEW);
        }
        cluster.write(cluster.awaitLeader(), "end");
        for (long id = 1; id <= 3; id++) {
            Journal journal = cluster.journal(id);
            cluster.await(() -> journal.lines().size() == 21, "all lines again");
        }
    }

    @Test
    void aMemberThatWasAwayWhileTheLogWasCutCatchesUpBySnapshot() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(5));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.write(leader, "first");
        cluster.crash(away);
        for (int i = 0; i < 100; i++) {
            cluster.write(cluster.awaitLeader(), "line " + i);
        }
        long first = cluster.node(cluster.leader()).status().firstIndex();
        assertThat(first).isGreaterThan(50);

        Cluster.Running back = cluster.start(away, GroupStart.NEW);
        List<AppliedState> restored = new ArrayList<>();
        back.node().addObserver(new RaftObserver() {
            @Override
            public void restored(AppliedState at) {
                restored.add(at);
            }
        });
        cluster.await(() -> back.journal().lines().size() == 101, "caught up");
        assertThat(restored).isNotEmpty();
        assertThat(back.journal().lines())
                .isEqualTo(cluster.journal(cluster.leader()).lines());

        cluster.write(cluster.awaitLeader(), "after");
        cluster.crash(away);
        Cluster.Running again = cluster.start(away, GroupStart.NEW);
        cluster.await(() -> again.journal().lines().size() == 102, "recovered from file and log");
    }

    /**
     * While the member receives and installs the snapshot, the leader writes more entries than it
     * usually keeps for lagging members.
     */
    @Test
    void aMemberThatCatchesUpBySnapshotNeedsOneWhateverIsWrittenMeanwhile() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(5));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.crash(away);
        write(cluster, leader, 50);
        List<Message> sent = new ArrayList<>();
        cluster.overhears = message -> {
            if (message instanceof Message.InstallSnapshot) {
                sent.add(message);
                write(cluster, leader, 50);
                cluster.stalls.forcesTake(away, ONE_TICK.multipliedBy(5));
            }
        };
        Cluster.Running back = cluster.start(away, GroupStart.NEW);
        cluster.await(() -> !sent.isEmpty(), "a snapshot is sent");
        write(cluster, leader, 50);
        cluster.stalls.forcesTake(away, Duration.ZERO);
        cluster.await(() -> back.journal().lines().size() == 150, "caught up");
        assertThat(sent).hasSize(1);

        write(cluster, leader, 50);
        assertThat(cluster.node(leader).status().firstIndex()).as("cut again").isGreaterThan(150);
    }

    private static void write(Cluster cluster, long leader, int count) {
        for (int i = 0; i < count; i++) {
            cluster.write(leader, "line");
        }
    }

    @Test
    void aMachineThatCannotTellItsStateIsAskedAgain() throws Exception {
        Cluster cluster = Cluster.of(1, group -> group.snapshotCount(5));
        long leader = cluster.awaitLeader();
        List<Throwable> failures = new ArrayList<>();
        cluster.node(1).addObserver(new RaftObserver() {
            @Override
            public void snapshotFailed(Throwable failure) {
                failures.add(failure);
            }
        });
        RuntimeException mistake = new ConcurrentModificationException();
        cluster.journal(1).whenNextWritten(() -> {
            throw mistake;
        });
        for (int i = 0; i < 10; i++) {
            cluster.write(leader, "line");
        }
        assertThat(failures).containsExactly(mistake);
        assertThat(DataFiles.in(cluster.disk(1), SNAPSHOTS)).isEmpty();

        cluster.loops.runFor(Duration.ofSeconds(10));
        cluster.write(leader, "line");
        cluster.loops.runFor(Duration.ofSeconds(1));
        assertThat(DataFiles.in(cluster.disk(1), SNAPSHOTS)).hasSize(1);
    }

    @Test
    void snapshotThatDoesNotFitLeavesNoFile() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(5));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.crash(away);
        for (int i = 0; i < 50; i++) {
            cluster.write(leader, "x".repeat(10_000));
        }
        Cluster.Running back = cluster.start(away, GroupStart.NEW);
        MemoryDisk disk = cluster.disk(away);
        disk.capacityBytes(Long.MAX_VALUE - disk.freeBytes(SNAPSHOTS) + 300_000);
        cluster.loops.runFor(Duration.ofSeconds(5));
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isEmpty();

        disk.capacityBytes(Long.MAX_VALUE);
        cluster.await(() -> back.journal().lines().size() == 50, "caught up");
    }

    /** The machine needs its present state until it has the new one. */
    @Test
    void snapshotIsRefusedUntilItsStateFitsBesideThePresentOne() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(5));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        Journal kept = cluster.journal(away).keepState();
        cluster.crash(away);
        for (int i = 0; i < 50; i++) {
            cluster.write(leader, "x".repeat(10_000));
        }
        cluster.start(away, GroupStart.NEW, kept);
        MemoryDisk disk = cluster.disk(away);
        disk.capacityBytes(Long.MAX_VALUE - disk.freeBytes(SNAPSHOTS) + 600_000);
        cluster.loops.runFor(Duration.ofSeconds(5));
        assertThat(DataFiles.in(disk, SNAPSHOTS)).isEmpty();
        assertThat(kept.lines()).isEmpty();

        disk.capacityBytes(Long.MAX_VALUE);
        cluster.await(() -> kept.lines().size() == 50, "caught up");
    }

    /**
     * This holds even if the state machine has not persisted its state since it restored the first
     * snapshot.
     */
    @Test
    void aStateThatCameAsASnapshotNeedsItsRoomBesideTheNextOne() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(5));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        cluster.crash(away);
        write(cluster, leader, 50);
        Journal kept = new Journal().keepState();
        cluster.start(away, GroupStart.NEW, kept);
        cluster.await(() -> kept.lines().size() == 50, "caught up");

        cluster.loses = parcel -> parcel.from() == away || parcel.to() == away;
        long next = away % 3 + 1; // The leader would keep its log for a member that it sent a snapshot.
        cluster.succeed(cluster.node(leader).transferLeadership(next));
        for (int i = 0; i < 50; i++) {
            cluster.write(next, "x".repeat(10_000));
        }
        MemoryDisk disk = cluster.disk(away);
        disk.capacityBytes(Long.MAX_VALUE - disk.freeBytes(SNAPSHOTS) + 600_000);
        cluster.loses = _ -> false;
        cluster.loops.runFor(Duration.ofSeconds(5));
        assertThat(kept.lines()).hasSize(50);

        disk.capacityBytes(Long.MAX_VALUE);
        cluster.await(() -> kept.lines().size() == 100, "caught up again");
    }

    @Test
    void snapshotsFromWhichNoLogGoesOnAreDeleted() throws Exception {
        Cluster cluster = Cluster.of(1, group -> group.snapshotCount(20).catchUpEntries(5));
        write(cluster, cluster.awaitLeader(), 100);
        cluster.loops.runFor(ONE_TICK);
        assertThat(DataFiles.in(cluster.disk(1), SNAPSHOTS)).hasSize(1);
    }

    /**
     * While a follower writes its own snapshot, it falls behind and receives a newer one from the
     * leader. Its own snapshot ends while the slow disk still installs the leader's. The follower
     * must not compact its log for the older snapshot.
     */
    @Test
    void aLogIsNotCutBehindASnapshotThatIsBeingInstalled() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(0));
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;
        cluster.journal(follower).whenNextWritten(() -> {
            cluster.loses = parcel -> parcel.from() == follower || parcel.to() == follower;
            for (int i = 0; i < 30; i++) {
                cluster.write(leader, "meanwhile " + i);
            }
            cluster.stalls.forcesTake(follower, TIMEOUT); // Stalls the leader's snapshot.
            cluster.loses = _ -> false;
            cluster.loops.runFor(ONE_TICK.multipliedBy(5));
            cluster.stalls.forcesTake(follower, Duration.ZERO);
        });
        for (int i = 0; i < 20; i++) {
            cluster.write(leader, "before " + i);
        }
        cluster.await(() -> cluster.journal(follower).lines().size() == 50, "all applied");
        assertThat(cluster.node(follower).status().stopped()).isFalse();
        assertThat(cluster.propose(cluster.awaitLeader(), "last"))
                .isInstanceOf(ProposalResult.Applied.class);
        cluster.await(() -> cluster.journal(follower).lines().size() == 51, "the last applied");
    }

    @Test
    void aSnapshotThatCannotBeReadAnyMoreIsMadeAnew() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.snapshotCount(20).catchUpEntries(5));
        long away = cluster.awaitLeader() % 3 + 1;
        cluster.crash(away);
        for (int i = 0; i < 50; i++) {
            cluster.write(cluster.awaitLeader(), "line " + i);
        }
        int broken = 0;
        for (long id : cluster.running.keySet()) {
            for (String name : DataFiles.in(cluster.disk(id), SNAPSHOTS)) {
                cluster.disk(id).breakSector(SNAPSHOTS.resolve(name), 0);
                broken++;
            }
        }
        assertThat(broken).isPositive();

        Cluster.Running back = cluster.start(away, GroupStart.NEW);
        cluster.await(() -> back.journal().lines().size() == 50, "caught up");
    }

    @Test
    void aMemberJoinsByChangeOfMembership() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader, "a");
        cluster.start(4, GroupStart.JOIN);
        ConfChange change = new ConfChange.V1(0,
                new ConfChangeSingle(ConfChangeType.ADD_NODE, 4), Bytes.utf8("fourth"));
        List<String> contexts = new ArrayList<>();
        cluster.node(leader).addObserver(new RaftObserver() {
            @Override
            public void membershipChanged(ConfState confState,
                    Optional<ConfChange> applied) {
                applied.ifPresent(one -> contexts.add(one.context().toUtf8()));
            }
        });
        assertThat(cluster.result(cluster.node(leader).changeMembership(change)))
                .isInstanceOfSatisfying(MembershipResult.Changed.class,
                        changed -> assertThat(changed.confState().voters())
                                .containsExactly(1L, 2L, 3L, 4L));
        assertThat(contexts).containsExactly("fourth");
        cluster.await(() -> cluster.journal(4).lines().equals(List.of("a")), "the new one has it");
        assertThat(cluster.propose(4, "b")).isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void proposalThatMayHaveBeenAppendedEndsAsUnknown() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.hub.isolate(leader);
        CompletableFuture<ProposalResult<Integer>> open = cluster.node(leader)
                .propose(Journal.line("lost?"));
        cluster.loops.runFor(TIMEOUT);
        assertThat(open).isCompletedWithValueMatching(
                result -> result.equals(new ProposalResult.Unknown<Integer>(
                        UnknownCause.TIMED_OUT, 0)));
    }

    @Test
    void proposalThatCannotBeForwardedIsRefusedAtOnce() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;
        cluster.await(() -> cluster.node(follower).status().leader() == leader, "follows");
        cluster.hub.cut(follower, leader);
        ConfChange change = new ConfChange.V1(0,
                new ConfChangeSingle(ConfChangeType.ADD_NODE, 4), Bytes.EMPTY);
        CompletableFuture<ProposalResult<Integer>> command = cluster.node(follower)
                .propose(Journal.line("no way"));
        CompletableFuture<MembershipResult> membership = cluster.node(follower)
                .changeMembership(change);

        cluster.loops.runFor(Duration.ofMillis(10));
        assertThat(command).isCompletedWithValueMatching(
                result -> result.equals(new ProposalResult.Refused<Integer>(
                        DropReason.NO_LEADER, true, leader)));
        assertThat(membership).isCompletedWithValueMatching(
                result -> result.equals(
                        new MembershipResult.Refused(DropReason.NO_LEADER, leader)));
        cluster.hub.heal();
        cluster.write(follower, "b");
        assertThat(cluster.journal(follower).lines()).containsExactly("b");
    }

    @Test
    void proposalThatTimesOutWithoutALeaderIsRefused() throws Exception {
        Cluster cluster = new Cluster(3, group -> group);
        cluster.waivesFounders = true;
        cluster.start(1, GroupStart.NEW);
        CompletableFuture<ProposalResult<Integer>> open = cluster.node(1)
                .propose(Journal.line("nobody leads"));
        cluster.loops.runFor(TIMEOUT);
        assertThat(open).isCompletedWithValueMatching(
                result -> result.equals(new ProposalResult.Refused<Integer>(
                        DropReason.NO_LEADER, true, 0)));

        cluster.start(2, GroupStart.NEW);
        cluster.write(cluster.awaitLeader(), "later");
        assertThat(cluster.journal(cluster.leader()).lines()).containsExactly("later");
    }

    @Test
    void readsShareARoundAndSeeWhatWasCommittedBefore() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;
        cluster.write(leader, "a");
        List<CompletableFuture<ReadResult>> reads = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            reads.add(cluster.node(follower).readIndex());
        }
        for (CompletableFuture<ReadResult> read : reads) {
            assertThat(cluster.result(read)).isInstanceOf(ReadResult.Ready.class);
            assertThat(cluster.journal(follower).lines()).containsExactly("a");
        }
    }

    @Test
    void theReadersExecutorCompletesItsRead() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long follower = leader % 3 + 1;
        cluster.write(leader, "a");
        List<Runnable> reader = new ArrayList<>();
        CompletableFuture<ReadResult> read = cluster.node(follower).readIndex(reader::add);
        cluster.await(() -> !reader.isEmpty(), "a task for the reader");
        assertThat(read).isNotDone();
        assertThat(cluster.journal(follower).lines()).containsExactly("a");
        reader.forEach(Runnable::run);
        assertThat(cluster.result(read)).isInstanceOf(ReadResult.Ready.class);
    }

    @Test
    void anIsolatedLeaderServesNoStaleRead() throws Exception {
        Cluster cluster = Cluster.of(3);
        long old = cluster.awaitLeader();
        cluster.write(old, "before");
        cluster.hub.isolate(old);
        CompletableFuture<ReadResult> stale = cluster.node(old).readIndex();
        cluster.await(() -> cluster.leader() != old && cluster.leader() != 0, "a new leader");
        assertThat(cluster.propose(cluster.leader(), "after"))
                .isInstanceOf(ProposalResult.Applied.class);
        assertThat(stale.isDone()).isFalse();
        cluster.hub.heal();
        assertThat(cluster.result(stale)).isInstanceOf(ReadResult.Ready.class);
        assertThat(cluster.journal(old).lines()).containsExactly("before", "after");
    }

    @Test
    void aFailedForceStopsTheMemberAndAcknowledgesNothing() throws Exception {
        Cluster cluster = Cluster.of(1);
        cluster.awaitLeader();
        cluster.write(1, "good");
        List<Throwable> failures = new ArrayList<>();
        RaftObserver observer = new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.ifPresent(failures::add);
            }
        };
        cluster.node(1).addObserver(observer);
        cluster.loops.runFor(Duration.ofMillis(10));
        cluster.disk(1L).failForces(1);
        assertThat(cluster.propose(1, "bad")).isEqualTo(
                new ProposalResult.Unknown<Integer>(UnknownCause.STOPPED, 1));
        assertThat(failures).hasSize(1);
        assertThat(cluster.node(1).status().stopped()).isTrue();
        assertThat(cluster.propose(1, "later")).isInstanceOf(ProposalResult.Refused.class);
        assertThat(cluster.result(cluster.node(1).readIndex()))
                .isInstanceOf(ReadResult.Refused.class);
        assertThat(cluster.journal(1).lines()).containsExactly("good");

        cluster.node(1).addObserver(observer);
        cluster.loops.runFor(Duration.ofMillis(10));
        assertThat(failures).as("who comes later hears of it, too").hasSize(2);
    }

    @Test
    void aHundredProposalsThatWaitNeedOneForce() throws Exception {
        Cluster cluster = Cluster.of(1);
        cluster.awaitLeader();
        cluster.write(1, "warm");
        long before = cluster.running(1L).host().forces();
        int batches = cluster.journal(1).batches();
        List<CompletableFuture<ProposalResult<Integer>>> all = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            all.add(cluster.node(1).propose(Journal.line("p" + i)));
        }
        for (CompletableFuture<ProposalResult<Integer>> one : all) {
            assertThat(cluster.result(one)).isInstanceOf(ProposalResult.Applied.class);
        }
        assertThat(cluster.running(1L).host().forces() - before).isEqualTo(1);
        assertThat(cluster.journal(1).batches() - batches).isEqualTo(1);
    }

    @Test
    void leadershipIsHandedOver() throws Exception {
        Cluster cluster = Cluster.of(3);
        long old = cluster.awaitLeader();
        cluster.write(old, "a");
        long target = old % 3 + 1;
        assertThat(cluster.result(cluster.node(old).transferLeadership(target)))
                .isEqualTo(new TransferResult.Transferred(target));
        cluster.result(cluster.running(target).host().closeAsync());
        cluster.running.remove(target);
        assertThat(cluster.awaitLeader()).isNotEqualTo(target);
    }

    /** Once the host is closed, the application may close the state machine's own resources. */
    @Test
    void theEndOfAHostWaitsForTheCommandThatIsBeingApplied() throws Exception {
        Cluster cluster = Cluster.of(1);
        RaftHost host = cluster.running(1).host();
        AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();
        AtomicBoolean wasEarly = new AtomicBoolean();
        RaftNode<Boolean> node = host.start(
                GroupConfig.builder(2, GroupStart.NEW, List.of(new Member(1, List.of())))
                        .limits(Cluster.LIMITS).build(),
                new MemoryStateMachine<>(new MemoryState<>() {
                    @Override
                    public Boolean apply(Bytes command) {
                        closed.set(host.closeAsync());
                        cluster.loops.runFor(Cluster.LONG);
                        wasEarly.set(closed.get().isDone());
                        return true;
                    }

                    @Override
                    public Bytes save() {
                        return Bytes.EMPTY;
                    }

                    @Override
                    public void load(Bytes saved) {}
                }));
        cluster.await(() -> node.status().isLeader(), "the group leads itself");
        CompletableFuture<?> _ = node.propose(Bytes.utf8("x"));
        cluster.await(() -> closed.get() != null, "the command is applied");
        cluster.result(closed.get());
        assertThat(wasEarly).isFalse();
    }

    @Test
    void aStoppingLeaderHandsOver() throws Exception {
        Cluster cluster = Cluster.of(3);
        long old = cluster.awaitLeader();
        cluster.write(old, "a");
        long term = cluster.node(old).status().term();

        assertThat(cluster.stop(old)).isLessThan(ONE_TICK);
        assertThat(cluster.leader()).isNotZero().isNotEqualTo(old);
        assertThat(cluster.node(cluster.leader()).status().term()).isEqualTo(term + 1);
    }

    /**
     * After each quorum check, the leader counts its followers as inactive until they answer again.
     */
    @Test
    void aLeaderThatHasYetToHearItsFollowersAgainHandsOverToo() throws Exception {
        Cluster cluster = Cluster.of(3, group -> group.heartbeatTicks(3));
        long old = cluster.awaitLeader();
        cluster.write(old, "a");
        while (hearsFollowers(cluster, old)) {
            cluster.loops.runFor(ONE_TICK);
        }

        assertThat(cluster.stop(old)).isLessThan(ONE_TICK.multipliedBy(4));
        assertThat(cluster.leader()).isNotZero().isNotEqualTo(old);
    }

    private static boolean hearsFollowers(Cluster cluster, long leader) {
        return cluster.result(cluster.node(leader).coreStatus()).progress().entrySet().stream()
                .anyMatch(peer -> peer.getKey() != leader && peer.getValue().isRecentActive());
    }

    @Test
    void aLeaderWhoseFollowersAreGoneStopsAtOnce() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader, "a");
        cluster.crash(leader % 3 + 1);
        cluster.crash((leader + 1) % 3 + 1);

        assertThat(cluster.stop(leader)).isLessThan(ONE_TICK);
    }

    @Test
    void aLeaderThatIsAloneStopsAtOnce() throws Exception {
        Cluster cluster = Cluster.of(1);
        cluster.write(cluster.awaitLeader(), "a");

        assertThat(cluster.stop(1)).isLessThan(ONE_TICK);
    }

    @Test
    void membersThatStopTogetherDoNotWaitForEachOther() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader, "a");

        CompletableFuture<?> leaders = cluster.running(leader).host().closeAsync();
        List<CompletableFuture<?>> others = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            others.add(cluster.running(id).host().closeAsync());
        }
        cluster.loops.runFor(ONE_TICK.multipliedBy(2));
        assertThat(others).allMatch(CompletableFuture::isDone);
        assertThat(leaders).isCompleted();
    }

    @Test
    void aHandOverThatNobodyAnswersIsGivenUpAfterASecond() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader, "a");
        for (long id = 1; id <= 3; id++) {
            cluster.hub.cut(id, leader);
        }

        assertThat(cluster.stop(leader)).isBetween(Duration.ofMillis(900), Duration.ofSeconds(1));
    }

    /** Closing needs that loop. If the call waited there, it would block until its timeout. */
    @Test
    void aHostMayBeClosedByItsOwnLoop() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        RaftHost host = cluster.running(leader % 3 + 1).host();
        cluster.node(leader % 3 + 1).addObserver(new RaftObserver() {
            @Override
            public void removedBy(long peer) {
                host.close();
            }
        });
        try (LogLines lines = new LogLines()) {
            cluster.succeed(cluster.node(leader).membership().remove(leader % 3 + 1));
            cluster.await(() -> cluster.node(leader % 3 + 1).status().stopped(), "it stops");
            cluster.result(host.closeAsync());
            assertThat(lines.beginningWith("not closed in order")).isEmpty();
        }
    }

    @Test
    void aChangeThatNoConfigurationFollowsFromIsRefusedAndHarmsNobody() throws Exception {
        Cluster cluster = Cluster.of(1);
        cluster.awaitLeader();
        assertThat(cluster.result(cluster.node(1).changeMembership(
                new ConfChange.V1(0, new ConfChangeSingle(ConfChangeType.REMOVE_NODE, 1),
                        Bytes.EMPTY))))
                .isInstanceOfSatisfying(MembershipResult.Invalid.class,
                        invalid -> assertThat(invalid.explanation()).contains("voter"));
        assertThat(cluster.propose(1, "goes on")).isInstanceOf(ProposalResult.Applied.class);
    }

    /** Three members, each of which knows who leads. */
    private static Cluster settled() throws Exception {
        Cluster cluster = Cluster.of(3);
        cluster.write(cluster.awaitLeader(), "first");
        cluster.loops.runFor(Duration.ofSeconds(1));
        return cluster;
    }

    /**
     * Like the leader's own callers, the follower's callers get a refusal at once instead of a
     * timeout.
     */
    @Test
    void aLeaderThatHandsOverRefusesWhatIsForwardedToIt() throws Exception {
        Cluster cluster = settled();
        long leader = cluster.leader();
        long follower = leader % 3 + 1;
        cluster.loses = parcel -> parcel.message().orElse(null) instanceof Message.TimeoutNow;
        CompletableFuture<?> _ = cluster.node(leader)
                .transferLeadership(6 - leader - follower);
        cluster.loops.runFor(Duration.ofMillis(1));

        assertThat(cluster.propose(follower, "refused")).isEqualTo(
                new ProposalResult.Refused<Integer>(DropReason.TRANSFER_IN_PROGRESS, true, leader));
        assertThat(cluster.result(cluster.node(follower).changeMembership(ADDS_A_LEARNER)))
                .isEqualTo(new MembershipResult.Refused(DropReason.TRANSFER_IN_PROGRESS, leader));

        cluster.loops.runFor(Duration.ofSeconds(2));
        assertThat(cluster.propose(follower, "again")).isInstanceOf(ProposalResult.Applied.class);
        assertThat(cluster.journal(leader).lines()).containsExactly("first", "again");
    }

    /**
     * Forwarded commands must not use the room that is reserved for votes and changes of
     * membership.
     */
    @Test
    void aLeaderWithAFullDiskRefusesWhatIsForwardedToIt() throws Exception {
        Cluster cluster = settled();
        long leader = cluster.leader();
        long follower = leader % 3 + 1;
        long other = follower % 3 + 1;
        cluster.node(other).stateFull(true); // Or the leader would hand over.
        cluster.loops.runFor(Duration.ofMillis(1));
        cluster.node(leader).stateFull(true);
        cluster.loops.runFor(Duration.ofMillis(1));

        assertThat(cluster.propose(follower, "refused")).isEqualTo(
                new ProposalResult.Refused<Integer>(DropReason.DISK_FULL, true, leader));
        assertThat(cluster.result(cluster.node(follower).changeMembership(ADDS_A_LEARNER)))
                .isInstanceOf(MembershipResult.Changed.class);

        cluster.node(leader).stateFull(false);
        cluster.node(other).stateFull(false);
        cluster.loops.runFor(Duration.ofSeconds(1));
        assertThat(cluster.propose(follower, "again")).isInstanceOf(ProposalResult.Applied.class);
        assertThat(cluster.journal(leader).lines()).doesNotContain("refused").contains("again");
    }

    @Test
    void aFullDiskRefusesProposalsAndGoesOnWhenThereIsRoom() throws Exception {
        Cluster cluster = Cluster.of(1);
        cluster.awaitLeader();
        List<Boolean> full = new ArrayList<>();
        cluster.node(1).addObserver(new RaftObserver() {
            @Override
            public void diskFull(boolean now) {
                full.add(now);
            }
        });
        cluster.disk(1L).capacityBytes(3 << 16);
        List<CompletableFuture<ProposalResult<Integer>>> taken = new ArrayList<>();
        for (int i = 0; i < 40 && full.isEmpty(); i++) {
            taken.add(cluster.node(1).propose(Journal.line("x".repeat(10_000))));
            cluster.loops.runFor(Duration.ofMillis(1));
        }
        assertThat(full).containsExactly(true);
        assertThat(cluster.propose(1, "refused")).isEqualTo(
                new ProposalResult.Refused<Integer>(DropReason.DISK_FULL, true, 1));
        assertThat(cluster.result(cluster.node(1).changeMembership(
                new ConfChange.V1(0, new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, 9),
                        Bytes.EMPTY))))
                .as("there is room for what matters more")
                .isInstanceOf(MembershipResult.Changed.class);
        assertThat(cluster.result(cluster.node(1).readIndex()))
                .isInstanceOf(ReadResult.Ready.class);
        RaftNode<Integer> late = cluster.startGroup(1, 2, GroupStart.NEW).node();
        cluster.await(() -> late.status().isLeader(), "a group that starts meanwhile");
        assertThat(cluster.result(late.propose(Journal.line("refused")))).isEqualTo(
                new ProposalResult.Refused<Integer>(DropReason.DISK_FULL, true, 1));

        cluster.disk(1L).capacityBytes(Long.MAX_VALUE);
        for (CompletableFuture<ProposalResult<Integer>> one : taken) {
            assertThat(cluster.result(one)).isInstanceOf(ProposalResult.Applied.class);
        }
        cluster.await(() -> full.equals(List.of(true, false)), "room again");
        assertThat(cluster.propose(1, "again")).isInstanceOf(ProposalResult.Applied.class);
    }

    /**
     * The followers learn of the commit when they have nothing else to write, so they need no
     * second force.
     */
    @Test
    void eachMemberForcesOnceForALoneProposal() throws IOException {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        cluster.write(leader, "first");
        cluster.loops.runFor(Duration.ofSeconds(1));
        Map<Long, Long> before = forces(cluster);
        cluster.write(leader, "second");
        cluster.loops.runFor(Duration.ofSeconds(1));
        assertThat(cluster.running.keySet())
                .allSatisfy(id -> assertThat(cluster.journal(id).lines()).endsWith("second"));
        assertThat(forces(cluster))
                .allSatisfy((id, count) -> assertThat(count)
                        .isEqualTo(before.getOrDefault(id, 0L) + 1));
    }

    private static Map<Long, Long> forces(Cluster cluster) {
        Map<Long, Long> forces = new TreeMap<>();
        cluster.running.forEach((id, one) -> forces.put(id, one.host().forces()));
        return forces;
    }
}
