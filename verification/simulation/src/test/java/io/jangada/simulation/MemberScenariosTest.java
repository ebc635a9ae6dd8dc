// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static io.jangada.simulation.ScriptedCluster.has;
import static io.jangada.simulation.ScriptedWorld.apply;
import static io.jangada.simulation.ScriptedWorld.await;
import static io.jangada.simulation.ScriptedWorld.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.network.Network;
import io.jangada.network.PeerAddress;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.ReadResult;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.Peers;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.simulation.internal.hosts.AddressedNetwork;
import io.jangada.simulation.internal.hosts.Links;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.world.ServerProcess;
import io.jangada.simulation.internal.world.World;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Bugs that the simulator has found in members, each as a script. A patch in {@code src/regressions} puts each bug back, and the command
 * {@code regressions} checks that its script then fails.
 */
@Tag("slow")
class MemberScenariosTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Testbed bed = new Testbed(1, "addresses", new Trace(() -> 0));
    private final Links links = new SimCluster(bed, 4).links;

    /**
     * A host restarts at its third address, and its groups replay the first two in turns. The hints change while the host looks for itself,
     * so it drops the result. Then they change back. The host must search again, or it would show its second address for good.
     */
    @Test
    void searchIsRepeatedAfterItsHintsHaveChangedBack() {
        Member first = Member.of(1, "first:1");
        Member second = Member.of(1, "second:1");
        Network network = links.network(1);
        AddressBook book = new AddressBook(1, network,
                AddressFile.ofHost(new MemoryDisk(), MemberFiles.DIRECTORY), Runnable::run);
        Peers peers = new Peers(1, network, book, bed.time.clock());
        peers.answered(1, second.addresses().getFirst());
        peers.configure(1, List.of(links.member(1)));

        peers.learn(List.of(first), AddressBook.Age.UNKNOWN);
        bed.time.runFor(Duration.ofMillis(1));
        peers.learn(List.of(second), AddressBook.Age.UNKNOWN);
        peers.checkAddresses();
        bed.time.runFor(Duration.ofMillis(1));
        peers.checkAddresses();

        assertThat(book.member(1)).isEqualTo(links.member(1));
    }

    /**
     * A host joins with only its own address, and crashes after it has saved its first snapshot, but not yet the addresses in it. After the
     * restart, the leader is a member without an address. The host must try the address that the leader claims, or it could never respond.
     */
    @Test
    void memberWithoutAnAddressIsSoughtWhereItClaimsToListen() {
        AddressedNetwork network = links.network(4);
        Peers peers = peersOfJoiner(network);

        peers.admit(links.member(1));
        peers.tick();
        peers.tick();

        assertThat(network.addressesOf(1)).isEqualTo(links.member(1).addresses());
    }

    /** The application has given the network the address of a proxy, which is down at first. The member's claim must not replace it. */
    @Test
    void claimDoesNotReplaceAnAddressFromTheApplication() {
        AddressedNetwork network = links.network(4);
        Peers peers = peersOfJoiner(network);
        Member proxy = Member.of(1, "proxy:1");
        network.addPeer(new PeerAddress(1, proxy.addresses()));

        peers.admit(links.member(1));
        peers.tick();
        peers.tick();

        assertThat(network.addressesOf(1)).isEqualTo(proxy.addresses());
    }

    private Peers peersOfJoiner(Network network) {
        Peers peers = new Peers(4, network, new AddressBook(4, network,
                AddressFile.ofHost(new MemoryDisk(), MemberFiles.DIRECTORY), Runnable::run),
                bed.time.clock());
        peers.configure(1, List.of(links.member(4)));
        peers.start(1, List.of(1L, 4L), ConfState.ofVoters(List.of(1L, 4L)));
        return peers;
    }

    /**
     * Member 3 loses its disk, and an operator copies the new disk during the recovery. Later the member starts from that copy, and so
     * loses data again. It must report this loss with a new token. The leader has ended the loss with the old token, and would not help.
     */
    @Test
    void copyFromDuringARecoveryRecoversAgain() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.wipe(3);
        cluster.await("member 3 is a learner",
                () -> cluster.status(1).confState().learners().contains(3L));
        MemoryDisk copy = cluster.disk(3).copy();
        cluster.awaitRightToVote(3);
        cluster.write(3, "after the copy");

        cluster.restartOn(3, copy);
        cluster.awaitRightToVote(3);

        assertThat(cluster.applied(3)).containsExactly("after the copy");
    }

    /**
     * Member 3 loses its disk, and its report of the loss does not arrive. The leader still believes that the member has the
     * entries that it acknowledged, so the member refuses every append. After two refusals the leader must wait for the next
     * heartbeat. Otherwise the two exchange the same messages as fast as the network allows.
     */
    @Test
    void leaderRepeatsARefusedAppendOncePerHeartbeat() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.drop(parcel -> parcel.from() == 3 && parcel.message().isEmpty());
        cluster.wipe(3);
        cluster.write(1, "a");
        cluster.runSeconds(1);

        List<Message> refusals = new ArrayList<>();
        cluster.whenSent(Message.AppendReject.class, refusals::add);
        cluster.runSeconds(1);

        assertThat(refusals.size()).as("refusals during ten heartbeats").isBetween(1, 2 * 10);
    }

    /**
     * Member 1 takes a snapshot as the only voter, and its configuration names only itself. Then the group grows, and the member loses that
     * snapshot. Its log shows the later voters, so it must start, and wait without a vote until they repair it.
     */
    @Test
    void formerOnlyVoterWithoutItsSnapshotIsRepaired() throws IOException {
        growAfterASnapshot();

        isRepairedOn(diskWithoutSnapshots());
    }

    /**
     * The same with a later snapshot, and without the group's address file. A member lacks that file if it crashed between receiving its
     * first snapshot and restoring it.
     */
    @Test
    void memberWithoutSnapshotAndAddressFileIsRepaired() throws IOException {
        growAfterASnapshot();
        var _ = cluster.result(cluster.node(1).takeSnapshot());
        cluster.runSeconds(1);
        MemoryDisk disk = diskWithoutSnapshots();
        empty(disk, "peers");

        isRepairedOn(disk);
    }

    private void isRepairedOn(MemoryDisk disk) throws IOException {
        cluster.isolate(1);
        cluster.restartOn(1, disk);
        cluster.runSeconds(5);
        assertThat(cluster.status(1).votes()).isFalse();

        cluster.heal();
        cluster.elect(2);
        cluster.awaitRightToVote(1);
        assertThat(cluster.applied(1)).containsExactly("alone", "together");
    }

    /** A former only voter loses its snapshot while the group shrinks to two voters, which cannot repair a member. So its start must fail. */
    @Test
    void formerOnlyVoterWaitsForNoImpossibleRepair() throws IOException {
        growAfterASnapshot();
        cluster.drop(Message.AppendResponse.class);
        var _ = cluster.node(1).changeMembership(new ConfChange.V2(ConfChangeTransition.AUTO,
                List.of(new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, 2)), Bytes.EMPTY));
        cluster.runMillis(100);
        assertThat(cluster.status(3).last().index()).isGreaterThan(cluster.status(1).commit());

        assertThatThrownBy(() -> cluster.restartOn(1, diskWithoutSnapshots()))
                .hasMessageContainingAll("put back the state",
                        "Only if no member has the data, restore");
    }

    private void growAfterASnapshot() throws IOException {
        cluster.keepNoOldEntries();
        cluster.bootstrap(1);
        cluster.elect(1);
        cluster.write(1, "alone");
        var _ = cluster.result(cluster.node(1).takeSnapshot());
        cluster.join(2, 1);
        cluster.join(3, 1);
        cluster.runSeconds(2);
        for (long id = 2; id <= 3; id++) {
            assertThat(cluster.result(cluster.node(1).membership().promote(id)))
                    .isInstanceOf(ChangeResult.Done.class);
        }
        cluster.write(1, "together");
        cluster.runSeconds(1);
    }

    private MemoryDisk diskWithoutSnapshots() throws IOException {
        MemoryDisk disk = cluster.disk(1).afterCrash();
        empty(disk, "snap");
        return disk;
    }

    private static void empty(MemoryDisk disk, String subdirectory) throws IOException {
        Path directory = MemberFiles.DIRECTORY.resolve(subdirectory);
        for (String name : disk.list(directory)) {
            if (!name.endsWith(".marker")) { // The volume itself stays.
                disk.vanish(directory.resolve(name));
            }
        }
    }

    /**
     * The leader of five is killed. The link between members 2 and 3 is slow, so both get the pre-votes of 4 and 5 before one can give way.
     * Then 4 votes for 2, and 5 votes for 3. One of them must try again without waiting for an election timeout.
     */
    @Test
    void successorsThatSplitTheVotesCampaignAgain() throws IOException {
        cluster.bootstrap(5);
        cluster.elect(1);
        long term = cluster.status(1).term();
        cluster.letCampaign(2L, 3L);
        cluster.delay(parcel -> Set.of(2L, 3L).containsAll(List.of(parcel.from(), parcel.to())));
        cluster.delay(parcel -> has(parcel, Message.VoteRequest.class)
                && parcel.to() != parcel.from() + 2);

        cluster.kill(1);
        cluster.runMillis(50);
        assertThat(List.of(cluster.status(2), cluster.status(3))).as("the votes are split")
                .allMatch(status -> status.term() == term + 1 && status.leader() == 0);
        cluster.runMillis(450);

        assertThat(cluster.status(4).leader()).as("the leader after half an election timeout")
                .isIn(2L, 3L);
    }

    /**
     * A new leader needs ten seconds to apply the entries of its predecessor, and renews no lease in that time. So it must not count that
     * time. Otherwise it ends the leases of clients that keep asking for a renewal.
     */
    @Test
    void leaseOutlastsTheBacklogOfANewLeader() {
        run(3, world -> {
            world.begin();
            await(world, "a member leads", () -> world.leader().isPresent());
            ServerProcess old = world.leader().orElseThrow();
            grant(world, 1);
            await(world, "all have the lease",
                    () -> world.processes().stream().allMatch(member -> leaseCount(member) == 1));
            world.processes().stream().filter(member -> member.id() != old.id())
                    .map(ServerProcess::loops)
                    .forEach(loops -> loops.pause(loops.find("apply").orElseThrow()));
            grant(world, 2);

            world.crash(world.seat(old.id()), Tear.LOSE_ALL);
            await(world, "another member leads", () -> world.leader().isPresent());
            world.runUntil(() -> false, Duration.ofSeconds(10));
            world.processes().forEach(member -> member.loops().wake());
            world.runUntil(() -> false, Duration.ofSeconds(1));

            ServerProcess next = world.leader().orElseThrow();
            assertThat(leaseCount(next)).as("leases after the backlog").isEqualTo(2);
            await(world, "both leases expire", () -> leaseCount(next) == 0);
        });
    }

    private static void grant(World world, long lease) {
        assertThat(apply(world, InternalRaftRequest.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(3))))
                .isInstanceOf(ApplyResult.Done.class);
    }

    private static int leaseCount(ServerProcess member) {
        try (ReadView view = member.store().view()) {
            return view.leases().size();
        }
    }

    /**
     * Member 3 misses an election and learns the new term from a heartbeat, so it stores neither a vote nor an entry. It reports the term
     * to its peers, and crashes. It must have forced the term to disk. Otherwise the peers conclude that it has lost data.
     */
    @Test
    void termWithoutAVoteSurvivesACrash() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.drop(parcel -> parcel.to() == 3
                && (has(parcel, Message.VoteRequest.class)
                        || has(parcel, Message.AppendRequest.class)));
        cluster.restart(1);
        cluster.elect(2);
        cluster.runSeconds(1);
        assertThat(cluster.status(3).term()).isEqualTo(cluster.status(2).term());

        cluster.restart(3);
        cluster.runSeconds(1);

        assertThat(cluster.status(3).votes()).as("member 3 may vote").isTrue();
    }

    /**
     * The leader's disk fills up, and its attempts to hand over get lost. Then the disk has room again. A follower in that position gets
     * the entries that it has missed. The leader must not treat itself like that: a message to itself breaks an invariant and stops it.
     */
    @Test
    void leaderWhoseDiskHasRoomAgainSendsItselfNothing() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.drop(Message.TimeoutNow.class);
        cluster.disk(1).capacityBytes(1);
        cluster.await("the leader refuses writes",
                () -> cluster.result(
                        cluster.propose(1, "x".repeat(1_000))) instanceof ProposalResult.Refused);
        cluster.runSeconds(1);

        cluster.disk(1).capacityBytes(Long.MAX_VALUE);
        cluster.runSeconds(3);

        assertThat(cluster.status(1).stopped()).as("the leader has stopped").isFalse();
        cluster.write(1, "with room");
    }

    /**
     * Member 2 recovers from a loss: it becomes a learner, and then a voter again. No entry follows that promotion. Then all members
     * crash, and member 1 loses its disk. The others must still know that the promotion is committed. Otherwise they fall back to the
     * voters 1 and 3, of which only one may vote.
     */
    @Test
    void promotionSurvivesACrashOfAllMembers() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.wipe(2);
        cluster.awaitRightToVote(2);
        cluster.runSeconds(1);

        cluster.wipe(1);
        cluster.restart(2);
        cluster.restart(3);

        cluster.elect(3);
        cluster.write(3, "after the crash");
    }

    /**
     * An operator copies the disk of an isolated leader, whose last two entries are not committed. The next leader replaces them, and
     * member 1 acknowledges the new entries. Then it starts from the copy. Heartbeats now say that both indexes are committed, but the
     * member has the old entries there. It must not apply them.
     */
    @Test
    void heartbeatDoesNotCommitTheEntriesOfAnOlderCopy() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.write(1, "first");
        cluster.isolate(1);
        var _ = List.of(cluster.propose(1, "replaced"), cluster.propose(1, "replaced too"));
        cluster.elect(2);
        MemoryDisk copy = cluster.disk(1).copy();
        cluster.write(2, "second");
        cluster.heal();
        cluster.runSeconds(1);
        assertThat(cluster.applied(1)).containsExactly("first", "second");

        // The member gets the leader's reports, which show no loss, but no answer and no entries.
        cluster.drop(parcel -> parcel.from() == 1 || has(parcel, Message.AppendRequest.class));
        cluster.restartOn(1, copy);
        cluster.runSeconds(1);

        assertThat(cluster.status(1).leader()).isEqualTo(2);
        assertThat(cluster.applied(1)).containsExactly("first");
    }

    /**
     * Members 1 and 2 commit a write, while member 3 has never heard of them. Member 1 loses its disk and is back at once. Member 2 answers
     * that it has just heard another run of member 1, which may still be alive. Member 3 has no objection, and that makes a majority.
     * Member 1 must still wait for member 2. Otherwise it could elect member 3, which lacks the write.
     */
    @Test
    void wipedMemberWaitsForAPeerThatHasJustHeardItsEarlierRun() throws IOException {
        commitWithoutMember3();

        cluster.wipe(1);

        assertMember1VotesOnlyAfterRecovery();
    }

    /**
     * Again only member 2 knows the run that member 1 has lost. This time the questions of member 1 do not reach it, so it never answers.
     * But its own reports arrive, and name that run. Member 1 must take them as a reason to wait.
     */
    @Test
    void wipedMemberWaitsForAPeerThatItHearsButCannotReach() throws IOException {
        commitWithoutMember3();

        cluster.cut(1, 2);
        cluster.wipe(1);

        assertMember1VotesOnlyAfterRecovery();
    }

    private void commitWithoutMember3() throws IOException {
        cluster.isolate(3);
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.write(1, "a");
        cluster.heal();
    }

    private void assertMember1VotesOnlyAfterRecovery() {
        cluster.runSeconds(1);
        assertThat(cluster.status(1).votes()).as("member 1 may vote").isFalse();
        cluster.heal();
        cluster.elect(2);
        cluster.awaitRightToVote(1);
        assertThat(cluster.applied(1)).containsExactly("a");
    }

    /**
     * The removal of member 4 is committed, but the leader has not applied it. A read waits, because only two of four voters confirm it.
     * Then the leader applies the removal, and two of three are enough. Its status must show the three voters before the answer leaves.
     * Otherwise the read seems to be confirmed without a quorum.
     */
    @Test
    void statusShowsTheVotersThatConfirmARead() throws IOException {
        cluster.bootstrap(4);
        cluster.elect(1);
        cluster.pauseApplyLoop(1);
        var _ = cluster.node(1).changeMembership(new ConfChange.V1(0,
                new ConfChangeSingle(ConfChangeType.REMOVE_NODE, 4), Bytes.EMPTY));
        cluster.runMillis(10);
        cluster.isolate(3);
        cluster.isolate(4);
        CompletableFuture<ReadResult> read = cluster.node(2).readIndex();
        cluster.runMillis(10);
        assertThat(read).isNotDone();

        List<Long> voters = new ArrayList<>();
        cluster.whenSent(Message.ReadIndexResponse.class,
                _ -> voters.addAll(cluster.status(1).confState().voters()));
        cluster.resumeApplyLoop(1);

        assertThat(cluster.result(read)).isInstanceOf(ReadResult.Ready.class);
        assertThat(voters).containsExactly(1L, 2L, 3L);
    }

    /**
     * A member's disk fails right after the start, and its group stops before the program has added an observer. The observer must still
     * learn of the failure. Otherwise the program keeps running with a dead group.
     */
    @Test
    void lateObserverLearnsThatTheGroupHasStopped() throws IOException {
        cluster.bootstrap(1);
        cluster.disk(1).failForces(Integer.MAX_VALUE);
        cluster.runSeconds(1);
        assertThat(cluster.status(1).stopped()).isTrue();

        List<Throwable> failures = new ArrayList<>();
        cluster.node(1).addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.ifPresent(failures::add);
            }
        });
        cluster.runSeconds(1);

        assertThat(failures).singleElement().isInstanceOf(IOException.class);
    }

    /**
     * One of a host's own threads starts a group, as it does for an observer. The state machine loads its snapshot, and leaves the interrupt
     * flag set. The host must clear that flag, or the thread's next call to a file would close the file.
     */
    @Test
    void startOnASharedThreadClearsTheFlagOfTheStateMachine() throws IOException {
        cluster.bootstrap(1);
        cluster.elect(1);
        cluster.write(1, "in the snapshot");
        cluster.await("a snapshot", cluster.node(1).takeSnapshot()::isDone);
        cluster.afterLoad(() -> Thread.currentThread().interrupt());
        MemoryDisk disk = cluster.disk(1).afterCrash();
        disk.faults((_, _) -> Thread.currentThread().isInterrupted()
                ? Optional.of(new DiskFault(DiskError.EBADF, DiskFault.Done.NOTHING))
                : Optional.empty());

        Throwable failure = SharedThread
                .call(() -> catchThrowable(() -> cluster.restartOn(1, disk)));

        assertThat(failure).isNull();
        assertThat(cluster.applied(1)).containsExactly("in the snapshot");
    }

    /**
     * The log is above its limit on the disk, and a burst pushes entries out of memory before the leader has applied them. A tick comes at
     * that moment. The state machine catches up before the next tick, so it does not lag. The leader must stay. It must
     * hand over only if the state machine does lag.
     */
    @Test
    void burstInALogAtItsLimitMovesNoLeader() throws IOException {
        cluster.limitLogs(new LogLimits(2_048, 0));
        cluster.bootstrap(3);
        cluster.elect(1);
        long term = cluster.status(1).term();

        // A tick takes 100 ms, so most of these bursts meet one, and none meets two.
        for (int i = 0; i < 5; i++) {
            applyBurstAfterMillis(80);
            assertThat(cluster.status(1).term()).as("the term after a burst").isEqualTo(term);
        }
        applyBurstAfterMillis(300);

        assertThat(cluster.status(1).leader()).isIn(2L, 3L);
    }

    private void applyBurstAfterMillis(int millis) {
        cluster.pauseApplyLoop(1);
        List<CompletableFuture<ProposalResult<String>>> calls = Stream
                .generate(() -> cluster.propose(1, "x".repeat(4_000))).limit(20).toList();
        cluster.runMillis(millis);
        cluster.resumeApplyLoop(1);
        cluster.runMillis(500);
        assertThat(calls).map(cluster::result).hasOnlyElementsOfType(ProposalResult.Applied.class);
    }

    /**
     * Member 2 loses its disk, and voter 3 is removed during the repair. Member 1 commits the promotion alone, and restarts before
     * member 2 has that entry. Member 1 now needs the vote of member 2, which must give it while it still is a learner by its own log.
     */
    @Test
    void secondVoterVotesBeforeItKnowsOfItsPromotion() throws IOException {
        cluster.bootstrap(3);
        cluster.elect(1);
        cluster.wipe(2);
        cluster.await("member 2 is a learner",
                () -> cluster.status(1).confState().learners().contains(2L));
        cluster.isolate(2);
        assertThat(cluster.result(cluster.node(1).membership().remove(3)))
                .isInstanceOf(ChangeResult.Done.class);
        long last = cluster.status(1).last().index();
        cluster.heal();
        cluster.drop(parcel -> parcel.to() == 2
                && parcel.message().orElse(null) instanceof Message.AppendRequest append
                && append.previous().index() + append.entries().size() > last);
        cluster.await("the repair is applied", () -> cluster.status(1).applied() > last);
        cluster.runMillis(100);

        cluster.restart(1);
        cluster.heal();

        cluster.awaitRightToVote(2);
        cluster.write(2, "a");
        assertThat(cluster.status(2).confState().voters()).containsExactly(1L, 2L);
    }
}
