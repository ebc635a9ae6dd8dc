// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.network.Network;
import io.jangada.raft.DropReason;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import io.jangada.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * A member that was removed while it was away learns this when it returns. No other member gets
 * such a report. In virtual time.
 */
class RemovedMembersTest {
    private static final Duration WHILE = Duration.ofSeconds(5);

    private static List<Long> removals(RaftNode<?> node) {
        List<Long> tellers = new ArrayList<>();
        node.addObserver(new RaftObserver() {
            @Override
            public void removedBy(long peer) {
                tellers.add(peer);
            }
        });
        return tellers;
    }

    /**
     * The host keeps its record of a peer, because a group that has not started may still have that
     * peer.
     */
    @Test
    void nobodyHasLeftBeforeAllGroupsOfTheDiskHaveStarted() {
        Network network = new LoopbackHub().join(1, Runnable::run);
        Peers peers = new Peers(1, network, new AddressBook(1, network,
                AddressFile.ofHost(new MemoryDisk(), Path.of("/member/peers")), Runnable::run),
                () -> 0);
        peers.expect(7);
        peers.start(1, Set.of(1L, 2L, 3L), ConfState.EMPTY);
        peers.leave(1, 2);
        peers.leave(1, 3);
        assertThat(peers.left()).isEmpty();
        peers.start(7, Set.of(1L, 2L), ConfState.EMPTY);
        assertThat(peers.left()).containsExactly(3L);
    }

    /**
     * A member is removed while it is down. The others compact that change out of their logs, and
     * restart. They must still tell the member of its removal when it returns, or it would wait for
     * a leader for ever.
     */
    @Test
    void memberLearnsOfItsRemovalFromRestartedPeers() throws Exception {
        Cluster cluster = Cluster.of(3,
                builder -> builder.snapshotCount(10).catchUpEntries(1));
        long leader = cluster.awaitLeader();
        long away = leader % 3 + 1;
        long other = 6 - leader - away;
        cluster.crash(away);
        assertThat(cluster.result(cluster.node(leader).membership().remove(away)))
                .isInstanceOf(ChangeResult.Done.class);
        for (int i = 0; i < 30; i++) { // Compacts the removal out of their logs.
            cluster.write(leader, "line");
        }
        cluster.loops.runFor(WHILE);
        for (long id : List.of(leader, other)) {
            cluster.crash(id);
        }
        for (long id : List.of(leader, other)) {
            cluster.start(id, GroupStart.NEW);
        }
        cluster.awaitLeader();

        List<Long> heard = removals(cluster.start(away, GroupStart.NEW).node());
        List<Long> heardAlone = removals(cluster.running(away).host().start(GroupConfig
                .builder(2, GroupStart.NEW, List.of(new Member(away, List.of())))
                .limits(Cluster.LIMITS).build(), new Journal()));
        cluster.await(() -> !heard.isEmpty(), "it hears that it was removed");
        assertThat(heardAlone).as("a group of which they are no members").isEmpty();
    }

    @Test
    void memberLearnsOfItsRemovalFromPeersThatShareAnotherGroup() throws Exception {
        Cluster cluster = Cluster.of(3);
        for (long id = 1; id <= 3; id++) {
            cluster.startGroup(id, 2, GroupStart.NEW);
        }
        long leader = cluster.awaitLeader();
        cluster.write(leader, "line");
        long away = leader % 3 + 1;
        cluster.stop(away);
        assertThat(cluster.result(cluster.node(leader).membership().remove(away)))
                .isInstanceOf(ChangeResult.Done.class);
        cluster.loops.runFor(WHILE);

        List<Long> heard = removals(cluster.start(away, GroupStart.NEW).node());
        RaftNode<Integer> shared = cluster.startGroup(away, 2, GroupStart.NEW).node();
        List<Long> heardOfShared = removals(shared);
        cluster.await(() -> !heard.isEmpty(), "it hears that it was removed");
        cluster.loops.runFor(WHILE);
        assertThat(heardOfShared).as("a group of which it is a member").isEmpty();
        assertThat(cluster.result(shared.propose(Journal.line("line"))))
                .isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void removedMemberForwardsNeitherCommandsNorChanges() throws Exception {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.done(hosts.lead(1, 1).membership().remove(3));
        hosts.pause();
        RaftNode<Integer> removed = hosts.node(3, 1);

        assertThat(hosts.cluster.result(removed.propose(Journal.line("late"))))
                .isEqualTo(new ProposalResult.Refused<>(DropReason.NOT_A_MEMBER, true, 1));
        assertThat(hosts.cluster.result(removed.changeMembership(RepairEntries.promotion(3))))
                .isEqualTo(new MembershipResult.Refused(DropReason.NOT_A_MEMBER, 1));
        hosts.write(1, 1, "only");
        hosts.awaitLines(2, 1, "only");

        hosts.done(hosts.node(1, 1).membership().addVoter(Hosts.member(3), Cluster.LONG));
        hosts.write(3, 1, "after its return");
    }

    @Test
    void memberThatReplaysItsOldRemovalRefusesNoCommand() throws Exception {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.done(hosts.lead(1, 1).membership().remove(3));
        hosts.pause();
        hosts.done(hosts.node(1, 1).membership().addLearner(Hosts.member(3)));
        hosts.pause();
        hosts.crash(3);
        hosts.open(3);
        hosts.startStored(3);
        RaftNode<Integer> returned = hosts.node(3, 1);
        hosts.cluster.await(() -> returned.running().group().status().membership().lacks(3),
                "the old removal");

        assertThat(hosts.cluster.result(returned.propose(Journal.line("early"))))
                .isInstanceOf(ProposalResult.Applied.class);
    }

    @Test
    void finalRemovalIsToldByOneRefusal() throws Exception {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        GroupInternals.of(hosts.lead(1, 1)).makeRemovalsFinal();
        hosts.crash(3);
        hosts.done(hosts.node(1, 1).membership().remove(3));
        hosts.crash(2);
        hosts.pause();

        hosts.open(3);
        hosts.startStored(3);
        GroupInternals.of(hosts.node(3, 1)).makeRemovalsFinal();
        hosts.pause();

        assertThat(hosts.host(3).network().isConnected(1)).isFalse();
        assertThat(hosts.removals).containsExactly(List.of(3L, 1L));
    }

    /** This happens when a shard moves to another host and back. */
    @Test
    void removedMemberRejoinsAGroupThatItHasDiscarded() throws Exception {
        Cluster cluster = Cluster.of(3);
        Map<Long, RaftNode<Integer>> nodes = new TreeMap<>();
        for (long id = 1; id <= 3; id++) {
            nodes.put(id, cluster.startGroup(id, 2, GroupStart.NEW).node());
        }
        cluster.await(() -> leader(nodes).isPresent(), "group 2 has a leader");
        RaftNode<Integer> leader = leader(nodes).orElseThrow();
        cluster.succeed(leader.propose(Journal.line("one")));
        long moved = leader.status().memberId() % 3 + 1;
        assertThat(cluster.result(leader.membership().remove(moved)))
                .isInstanceOf(ChangeResult.Done.class);
        cluster.result(Objects.requireNonNull(nodes.get(moved)).stop());
        cluster.running(moved).host().discard(2);
        cluster.succeed(leader.propose(Journal.line("two")));
        cluster.loops.runFor(WHILE);

        Cluster.Running back = cluster.startGroup(moved, 2, GroupStart.JOIN);
        assertThat(cluster.result(leader.membership().addVoter(new Member(moved, List.of()),
                Cluster.LONG))).isInstanceOf(ChangeResult.Done.class);
        cluster.await(() -> back.journal().lines().equals(List.of("one", "two"))
                && back.node().status().votes(), "it has all, and votes");
        assertThat(leader.status().confState().voters()).hasSize(3);
    }

    private static Optional<RaftNode<Integer>> leader(Map<Long, RaftNode<Integer>> nodes) {
        return nodes.values().stream().filter(node -> node.status().isLeader()).findFirst();
    }

    @Test
    void aMemberThatLagsTurnsNobodyAwayWhomItDoesNotKnow() throws Exception {
        Cluster cluster = Cluster.of(3);
        long leader = cluster.awaitLeader();
        long lagging = leader % 3 + 1;
        for (long id : List.of(leader, 6 - leader - lagging)) {
            cluster.hub.cut(lagging, id);
            cluster.hub.cut(id, lagging);
        }
        List<Long> heard = removals(cluster.start(4, GroupStart.JOIN).node());
        assertThat(cluster.result(cluster.node(leader).membership()
                .addVoter(new Member(4, List.of()), WHILE))).isInstanceOf(ChangeResult.Done.class);
        cluster.loops.runFor(WHILE);
        assertThat(cluster.node(lagging).status().confState().voters()).doesNotContain(4L);

        cluster.hub.heal();
        cluster.await(() -> cluster.node(lagging).status().confState().voters().contains(4L),
                "it has caught up");
        cluster.loops.runFor(WHILE);
        assertThat(heard).isEmpty();
    }
}
