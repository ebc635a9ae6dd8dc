// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raft.RoleName;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftObserver;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.leader.LeaderAnswer;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Three members with their lease keepers, in virtual time. The first one leads at first, and only it stores checkpoints. */
final class LeaseCluster {
    static final int INTERVAL_SECONDS = 10;
    /** The answer that tells a client to ask again. */
    static final long AGAIN = -1;
    private static final List<Long> IDS = List.of(1L, 2L, 3L);
    private static final long LINK_NANOS = Duration.ofMillis(5).toNanos();

    private final VirtualMember virtual = new VirtualMember();
    private final LoopbackHub hub = new LoopbackHub(
            (_, deliver, _) -> virtual.loop().schedule(deliver, LINK_NANOS));
    private final List<Seat> seats = new ArrayList<>();
    private Seat leader;

    private record Seat(LocalMember member, LeaseKeeper keeper)
            implements
                RaftObserver {
        @Override
        public void roleChanged(RoleName role, long term) {
            keeper.leadershipChanged();
        }

        LeaderDesk desk() {
            return new LeaderDesk(member, keeper, new ClusterChanges(member, _ -> true));
        }
    }

    private record Effects(LeaseKeeper keeper, MvccStore store) implements ApplyObserver {
        @Override
        public void standbyChanged() {
            keeper.standby(StoredStandby.isStandby(store));
        }

        @Override
        public void leaseGranted(long id, long ttlSeconds) {
            keeper.granted(id, ttlSeconds);
        }

        @Override
        public void leasePartlyRevoked(long id) {
            keeper.partlyRevoked(id);
        }

        @Override
        public void leaseRevoked(long id) {
            keeper.revoked(id);
        }
    }

    LeaseCluster(int version) throws Exception {
        for (long id : IDS) {
            MvccStore store = MvccStore.open(new MemoryBackend());
            AppliedLog.begin(store, version);
            LeaseKeeper keeper = new LeaseKeeper(virtual.loop(), virtual.loops().clock(),
                    Duration.ofSeconds(id == 1 ? INTERVAL_SECONDS : 0));
            Seat seat = new Seat(virtual.startOn(hub, id, IDS, store,
                    new Applier(store, List.of(AppliedLog.member(1)), new Effects(keeper, store))),
                    keeper);
            seat.member.node().addObserver(seat);
            keeper.start(seat.member);
            seats.add(seat);
        }
        leader = awaitLeaderAfter(0);
        moveLeaderTo(1);
    }

    private Seat awaitLeaderAfter(long term) {
        until(() -> !leadersAfter(term).isEmpty());
        return leadersAfter(term).get(0);
    }

    private List<Seat> leadersAfter(long term) {
        return seats.stream().filter(
                seat -> seat.member.status().isLeader() && seat.member.status().term() > term)
                .toList();
    }

    void moveLeaderTo(int id) {
        pass(1);
        var _ = leader.member.node().transferLeadership(id);
        leader = seats.get(id - 1);
        until(() -> leader.member.status().isLeader());
    }

    void isolateLeader() {
        hub.isolate(leader.member.memberId());
    }

    /** Returns at the moment of the next election. */
    void loseLeader() {
        isolateLeader();
        leader = awaitLeaderAfter(leader.member.status().term());
    }

    CompletableFuture<ProposalResult<ApplyResult>> propose(InternalRaftRequest.Builder request) {
        return leader.member.node().propose(AppliedLog.bytes(request));
    }

    void apply(InternalRaftRequest.Builder request) {
        var applied = propose(request);
        until(applied::isDone);
        AppliedLog.assertAccepted(applied.join());
    }

    /** The lease's TTL, 0 if it does not exist, or {@link #AGAIN}. */
    CompletableFuture<Long> renew(long lease) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        leader.keeper.renew(lease, ttl -> answer.complete(ttl.orElse(0)),
                () -> answer.complete(AGAIN));
        return answer;
    }

    /** Renews as a client of the member {@code id} does: with retries. The result is {@link #AGAIN} if they all fail. */
    CompletableFuture<Long> renewAt(int id, long lease) {
        CompletableFuture<Long> ttl = new CompletableFuture<>();
        new LeaderCalls(member(id), seats.get(id - 1).desk(), (peer, question, _) -> {
            CompletableFuture<AskResult> reply = new CompletableFuture<>();
            seats.get(IDS.indexOf(peer)).desk().answerPeer(
                    (ServerQuestion.ForLeader) ServerQuestion.decode(question).orElseThrow(),
                    bytes -> reply.complete(new AskResult.Answered(bytes)));
            return reply;
        }).ask(new ServerQuestion.RenewLease(lease), answer -> ttl.complete(
                answer instanceof LeaderAnswer.Time time ? time.amount().orElse(0) : AGAIN));
        return ttl;
    }

    LocalMember member(int id) {
        return seats.get(id - 1).member;
    }

    /** Stops all apply loops, and commits {@code request} through the member {@code id}. */
    void commitUnapplied(int id, InternalRaftRequest.Builder request) {
        virtual.applyPause().begin();
        long index = lastIndex() + 1;
        var _ = member(id).node().propose(AppliedLog.bytes(request));
        until(() -> leader.member.status().commit() >= index);
    }

    void applyAgain() {
        virtual.applyPause().end();
    }

    void heal() {
        hub.heal();
    }

    long remainingSeconds(long lease) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        leader.member.readIndex(() -> leader.keeper.remaining(lease,
                nanos -> answer.complete(Duration.ofNanos(nanos.orElseThrow()).toSeconds()),
                () -> answer.complete(AGAIN)), _ -> answer.complete(AGAIN));
        return await(answer);
    }

    /** The leader's stored checkpoints. */
    Map<Long, Long> checkpoints() {
        try (ReadView view = leader.member.store().view()) {
            return view.leaseCheckpoints();
        }
    }

    boolean exists(long lease) {
        try (ReadView view = leader.member.store().view()) {
            return view.lease(lease).isPresent();
        }
    }

    List<Long> distinctHashes() {
        return seats.stream().map(seat -> {
            try (ReadView view = seat.member.store().view()) {
                return view.stateHash();
            }
        }).distinct().toList();
    }

    long lastIndex() {
        return leader.member.status().last().index();
    }

    /** Lets the leader's leases age at once. */
    void advance(long seconds) {
        leader.keeper.advance(Duration.ofSeconds(seconds));
    }

    void pass(long seconds) {
        pass(Duration.ofSeconds(seconds));
    }

    void pass(Duration span) {
        virtual.loops().runFor(span);
    }

    long await(CompletableFuture<Long> answer) {
        until(answer::isDone);
        return answer.join();
    }

    void until(BooleanSupplier reached) {
        assertThat(virtual.loops().runUntil(reached, Duration.ofMinutes(1))).isTrue();
    }
}
