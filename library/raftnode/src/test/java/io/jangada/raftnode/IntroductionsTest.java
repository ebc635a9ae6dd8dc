// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.Electorate;
import io.jangada.raftnode.protocol.internal.GroupSet;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.PeerMessage.Introduction;
import io.jangada.raftnode.protocol.internal.PeerMessage.ReportAnswer;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.protocol.internal.Skips;
import io.jangada.raftnode.protocol.internal.Stalls;
import io.jangada.raftnode.repair.MemberRecord;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Member 1 of three is real. The test plays member 2, sometimes as two processes. */
class IntroductionsTest {
    /** How long a member waits for the remaining peers after a majority has answered. */
    private static final Duration PATIENCE = Duration
            .ofMillis(100 * (VotingRight.REMAINING_PEERS_WAIT_TICKS + 1));
    private static final Run FIRST = new Run(5, 51);
    private static final Run COPY = new Run(5, 52);

    private final Cluster cluster = new Cluster(3, builder -> builder);
    private final Listener listener = new Listener();
    private Network two = cluster.hub.join(2, cluster.loops.loop("two", thrown -> {
        throw new AssertionError(thrown);
    }));

    /** Accepts all messages and answers none. Records the messages between hosts, except their heartbeats. */
    static final class Listener implements NetworkListener {
        private final List<PeerMessage> messages = new ArrayList<>();

        @Override
        public boolean receive(long group, Message message) {
            return true;
        }

        @Override
        public void unreachable(long group, long peer) {}

        @Override
        public Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer) {
            return Optional.empty();
        }

        @Override
        public void note(long from, Bytes note, Consumer<Bytes> reply) {
            PeerMessage message = PeerMessage.decode(note).orElseThrow();
            if (!(message instanceof PeerMessage.HostHeartbeat)) {
                messages.add(message);
            }
        }
    }

    @BeforeEach
    void start() throws Exception {
        cluster.waivesFounders = true;
        cluster.start(1, GroupStart.NEW);
        two.start(listener);
        run(Duration.ofMillis(500));
    }

    private void run(Duration span) {
        cluster.loops.runFor(span);
    }

    static Bytes introduction(Run self, Run follows, GroupSet asks,
            Map<Long, EntryId> durable) {
        return new Introduction(
                new Report(self, follows, Run.NONE, asks, durable, Map.of()), List.of(), 1,
                GroupSet.NONE, 0, Skips.NONE, true, false, Stalls.NONE,
                ProtocolVersion.CURRENT).encode();
    }

    /** The introduction of the run that sends the replies below. */
    static Bytes introduction() {
        return introduction(FIRST, Run.NONE, GroupSet.NONE, Map.of());
    }

    static Bytes reply(Run known, boolean isAlive, long group) {
        return new ReportAnswer(known, isAlive, Map.of(group, EntryId.ZERO), Set.of(), Map.of(),
                Map.of(), FIRST, GroupSet.ANY).encode();
    }

    /** The answer of a peer that has founded {@code group} with these voters. */
    static Bytes foundersReply(long group, Set<Long> voters) {
        return new ReportAnswer(Run.NONE, false, Map.of(group, EntryId.ZERO), Set.of(),
                Map.of(group, new Electorate(1, voters)), Map.of(), FIRST, GroupSet.ANY)
                .encode();
    }

    private ReportAnswer ask(Run self, Run follows) {
        listener.messages.clear();
        two.sendNote(1, introduction(self, follows, GroupSet.of(Set.of(1L)), Map.of()));
        run(Duration.ofMillis(50));
        return listener.messages.stream().filter(ReportAnswer.class::isInstance)
                .map(ReportAnswer.class::cast).findFirst().orElseThrow();
    }

    private void answer(Run known, boolean isAlive) {
        two.sendNote(1, introduction());
        run(Duration.ofMillis(1));
        two.sendNote(1, reply(known, isAlive, 1));
        run(Duration.ofMillis(500));
    }

    private Report lastReport() {
        return ((Introduction) listener.messages.getLast()).report();
    }

    /**
     * Otherwise a copy of the disk from the earlier run could return unnoticed, although this run
     * has voted.
     */
    @Test
    void anAnswerCountsOnceThePeerHasRecordedThePresentRun() throws Exception {
        Run earlier = lastReport().run();
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        run(Duration.ofMillis(500));
        answer(earlier, false);
        assertThat(cluster.node(1).status().votes()).isFalse();
        assertThat(lastReport().follows()).isEqualTo(earlier);
        answer(lastReport().run(), false);
        assertThat(cluster.node(1).status().votes()).isTrue();
    }

    @Test
    void ofTwoRunsThatFollowTheSameOneTheFirstIsAccepted() {
        ask(FIRST, Run.NONE);
        Run one = new Run(6, 61);
        two.sendNote(1, introduction(one, FIRST, GroupSet.NONE, Map.of()));
        assertThat(ask(new Run(6, 62), FIRST).known()).isEqualTo(one);
    }

    @Test
    void aMemberIgnoresUnreadableMessagesAndHandlesTheNextOne() {
        two.sendNote(1, introduction());
        Bytes answer = reply(lastReport().run(), false, 1);
        two.sendNote(1, Bytes.EMPTY);
        two.sendNote(1, Bytes.wrap(new byte[]{-1}).concat(answer.slice(1, answer.size())));
        two.sendNote(1, answer.slice(0, answer.size() - 1));
        run(Duration.ofSeconds(1));
        assertThat(cluster.node(1).status().votes()).isFalse();

        Bytes noUsedGroups = Bytes.wrap(new byte[1 + Integer.BYTES]);
        two.sendNote(1,
                answer.concat(noUsedGroups).concat(Bytes.utf8("a field of a later version")));
        run(Duration.ofSeconds(1));
        assertThat(cluster.node(1).status().votes()).isTrue();
    }

    @Test
    void memberAsksTenTimesASecondAndThenReportsOnceASecond() {
        listener.messages.clear();
        run(Duration.ofSeconds(1));
        assertThat(listener.messages).hasSize(10);

        answer(Run.NONE, false);
        run(PATIENCE);
        listener.messages.clear();
        run(Duration.ofSeconds(10));
        assertThat(listener.messages).hasSize(10);
    }

    @Test
    void idleMemberReportsANewTermWithinASecond() {
        answer(Run.NONE, false);
        run(Duration.ofMinutes(1));

        two.send(1, new Message.Heartbeat(2, 1, 7, 0, 0));
        run(Duration.ofSeconds(1));

        assertThat(lastReport().about(1).durable().term()).isEqualTo(7);
    }

    @Test
    void idleMemberReportsItsLossWithinATick() {
        answer(Run.NONE, false);
        run(Duration.ofMinutes(1));

        two.sendNote(1, reply(FIRST, false, 1));
        run(Duration.ofMillis(100));

        assertThat(lastReport().losses()).containsOnlyKeys(1L);
    }

    @Test
    void memberAsksUntilItGetsAnAnswer() {
        assertThat(listener.messages).isNotEmpty().allSatisfy(message -> assertThat(message)
                .isInstanceOfSatisfying(Introduction.class,
                        introduction -> assertThat(introduction.report().asks().named())
                                .containsExactly(1L)));
        answer(Run.NONE, false);
        listener.messages.clear();
        run(Duration.ofSeconds(2));
        assertThat(listener.messages).isNotEmpty().hasSizeLessThan(4)
                .allSatisfy(message -> assertThat(message)
                        .isInstanceOfSatisfying(Introduction.class,
                                introduction -> assertThat(introduction.report().asks())
                                        .isEqualTo(GroupSet.NONE)));
    }

    /**
     * Member 1 of five gets an answer from one peer, and the second answer only later. Until then,
     * it must tell even the first peer that it does not vote. Otherwise that peer would count its
     * acknowledgements too early.
     */
    @Test
    void memberKeepsAskingAllPeersUntilAMajorityHasAnswered() throws Exception {
        Cluster five = new Cluster(5, builder -> builder);
        five.waivesFounders = true;
        Network[] peers = new Network[2];
        Listener[] heard = {new Listener(), new Listener()};
        five.start(1, GroupStart.NEW);
        for (int i = 0; i < peers.length; i++) {
            peers[i] = five.hub.join(i + 2, five.loops.loop("peer " + i, thrown -> {
                throw new AssertionError(thrown);
            }));
            peers[i].start(heard[i]);
        }
        Bytes nothing = reply(Run.NONE, false, 1);
        five.loops.runFor(Duration.ofMillis(500));
        for (Network peer : peers) {
            peer.sendNote(1, introduction());
        }
        five.loops.runFor(Duration.ofMillis(1));
        peers[0].sendNote(1, nothing);
        five.loops.runFor(Duration.ofSeconds(2));
        assertThat(heard[0].messages).last().isInstanceOfSatisfying(Introduction.class,
                note -> assertThat(note.report().votes(1)).isFalse());

        peers[1].sendNote(1, nothing);
        five.loops.runFor(PATIENCE);
        for (Listener one : heard) {
            assertThat(one.messages).last().isInstanceOfSatisfying(Introduction.class,
                    note -> assertThat(note.report().votes(1)).isTrue());
        }
    }

    @Test
    void anAnswerIsAboutWhatWasAskedFor() {
        assertThat(ask(FIRST, Run.NONE).promises()).containsOnlyKeys(1L);
    }

    @Test
    void aRunThatFollowsOnTheKnownOneTakesItsPlace() {
        assertThat(ask(FIRST, Run.NONE).known()).isEqualTo(FIRST);
        Run next = new Run(6, 61);
        assertThat(ask(next, Run.NONE).known()).isEqualTo(FIRST);
        assertThat(ask(next, FIRST).known()).isEqualTo(next);
    }

    /**
     * A peer starts from an older copy of its disk, and reports a shorter log. This member must
     * keep its record of the longer log, because that record proves the loss.
     */
    @Test
    void recordOfAPeersLogIsKeptWhileThePeerAsks() throws Exception {
        EntryId said = new EntryId(3, 50);
        introduce(FIRST, GroupSet.NONE, said);
        run(Duration.ofSeconds(11));
        introduce(new Run(6, 61), GroupSet.of(Set.of(1L)), new EntryId(3, 10));
        run(Duration.ofSeconds(11));
        cluster.crash(1);
        cluster.start(1, GroupStart.NEW);
        run(Duration.ofMillis(500));
        assertThat(ask(new Run(7, 71), FIRST).promises()).containsEntry(1L, said);
    }

    private void introduce(Run self, GroupSet asks, EntryId durable) {
        two.sendNote(1, introduction(self, FIRST, asks, Map.of(1L, durable)));
        run(Duration.ofMillis(50));
    }

    /**
     * Introduces peers with IDs from {@code first} on to a member of {@code to}. Only the last peer
     * stays connected; returns its listener.
     */
    private static Listener introducePeers(Cluster to, long member, long first, int count)
            throws Exception {
        Listener heard = new Listener();
        for (long id = first; id < first + count; id++) {
            Network peer = to.hub.join(id, to.loops.loop("peer " + id, thrown -> {
                throw new AssertionError(thrown);
            }));
            peer.start(heard);
            to.loops.runFor(Duration.ofMillis(1));
            peer.sendNote(member, introduction());
            to.loops.runFor(Duration.ofMillis(1));
            if (id < first + count - 1) {
                peer.close();
            }
        }
        to.loops.runFor(Duration.ofSeconds(2));
        return heard;
    }

    private static Run known(Listener peer) {
        return ((Introduction) peer.messages.getLast()).report().known();
    }

    @Tag("slow")
    @Test
    void peerThatDoesNotFitIntoTheRecordCausesNoWrites() throws Exception {
        introducePeers(cluster, 1, 100, MemberRecord.PEERS_MAX);
        AtomicInteger forces = new AtomicInteger();
        cluster.disk(1).beforeForces(forces::incrementAndGet);
        for (int i = 0; i < 5; i++) {
            assertThat(ask(FIRST, Run.NONE).known()).isEqualTo(Run.NONE);
        }
        assertThat(forces).hasValue(0);
    }

    @Tag("slow")
    @Test
    void removedPeerMakesRoomInTheRecord() throws Exception {
        Cluster three = Cluster.of(3, builder -> builder);
        long leader = three.awaitLeader();
        Listener last = introducePeers(three, leader, 100, MemberRecord.PEERS_MAX - 2);
        assertThat(known(last)).isEqualTo(FIRST);
        assertThat(known(introducePeers(three, leader, 1_000, 1))).isEqualTo(Run.NONE);
        assertThat(three.result(three.node(leader).membership().remove(leader % 3 + 1)))
                .isInstanceOf(ChangeResult.Done.class);
        three.stop(leader % 3 + 1); // Otherwise it takes the last place of a stranger.
        three.loops.runFor(Duration.ofSeconds(5));
        assertThat(known(introducePeers(three, leader, 1_001, 1))).isEqualTo(FIRST);
        assertThat(known(last)).isEqualTo(FIRST);
    }

    @Test
    void copyLearnsWhetherTheOriginalIsStillAlive() {
        ask(FIRST, Run.NONE);
        ReportAnswer atOnce = ask(COPY, Run.NONE);
        assertThat(atOnce.known()).isEqualTo(FIRST);
        assertThat(atOnce.isAlive()).isTrue();
        run(Duration.ofSeconds(4));
        ReportAnswer later = ask(COPY, Run.NONE);
        assertThat(later.known()).isEqualTo(FIRST);
        assertThat(later.isAlive()).isFalse();
    }

    @Test
    void originalThatWasPausedLearnsThatItsCopyHasTakenOver() {
        Run one = ask(FIRST, Run.NONE).sender();
        run(Duration.ofSeconds(4));
        assertThat(ask(COPY, FIRST).known()).isEqualTo(COPY);
        listener.messages.clear();

        two.sendNote(1, introduction(FIRST, FIRST, GroupSet.NONE, Map.of()));
        run(Duration.ofMillis(50));

        assertThat(listener.messages)
                .contains(new ReportAnswer(COPY, true, Map.of(), Set.of(), Map.of(),
                        Map.of(), one, GroupSet.of(Set.of(1L))));
    }

    @Test
    void secondProcessOfAMemberStops() {
        for (int i = 0; i < 10; i++) {
            answer(COPY, true);
        }
        assertThat(cluster.node(1).status().stopped()).isFalse();
        for (int i = 0; i < 4; i++) {
            answer(COPY, true);
        }
        assertThat(cluster.node(1).status().stopped()).isTrue();
    }

    @Test
    void aRunThatIsNotRememberedMeansLostData() {
        answer(COPY, false);
        assertThat(cluster.node(1).status().votes()).isFalse();
        listener.messages.clear();
        run(Duration.ofSeconds(2));
        assertThat(listener.messages).isNotEmpty().last()
                .isInstanceOfSatisfying(Introduction.class,
                        introduction -> assertThat(introduction.report().losses()).containsKey(1L));
    }
}
