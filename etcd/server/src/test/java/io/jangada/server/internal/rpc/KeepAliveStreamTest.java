// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.LeaseKeepAliveRequest;
import io.jangada.api.etcd.LeaseKeepAliveResponse;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.network.LoopbackHub;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.StreamClient;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.cluster.ClusterChanges;
import io.jangada.server.internal.leader.LeaderCalls;
import io.jangada.server.internal.leader.LeaderDesk;
import io.jangada.server.internal.lease.CommittedCommands;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.scheduler.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests renewals of leases at a leader, in virtual time. */
class KeepAliveStreamTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final long LEASE = 7;
    private static final long TTL_SECONDS = 2;
    private static final List<Long> IDS = List.of(1L, 2L);

    private final VirtualMember virtual = new VirtualMember();
    private final VirtualEventLoops loops = virtual.loops();
    private final StreamClient<LeaseKeepAliveResponse> client = new StreamClient<>();
    private final MvccStore store = MvccStore.open(new MemoryBackend());
    private final LeaseKeeper keeper = new LeaseKeeper(virtual.loop(), loops.clock(),
            Duration.ZERO);
    private final List<LocalMember> members = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // Set before the tests.
    private KeepAliveStream stream;

    @BeforeEach
    void open() throws Exception {
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.grantLease(LEASE, TTL_SECONDS);
        txn.commit();
        batch.commit();
        LoopbackHub hub = new LoopbackHub();
        for (long id : IDS) {
            members.add(virtual.startOn(hub, id, IDS, store, new CommittedCommands()));
        }
        LocalMember member = members.get(0);
        keeper.start(member);
        elect(member);
        LeaderDesk desk = new LeaderDesk(member, keeper, new ClusterChanges(member, _ -> true));
        stream = new KeepAliveStream(member,
                new LeaderCalls(member, desk, (_, _, _) -> CompletableFuture
                        .completedFuture(new AskResult.Refused())),
                Ticket.UNSCHEDULED,
                client);
    }

    private void elect(LocalMember next) {
        assertThat(loops.runUntil(() -> next.status().leader() != 0, LONG)).isTrue();
        var _ = members.get(IDS.indexOf(next.status().leader())).node()
                .transferLeadership(next.memberId());
        assertThat(loops.runUntil(() -> next.status().isLeader(), LONG)).isTrue();
        keeper.leadershipChanged();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void memberStopsReadingFromAClientThatDoesNotRead() {
        int window = client.requested();
        renew(1);
        assertThat(client.requested()).isEqualTo(window + 1);
        client.stopReading();
        renew(10);
        assertThat(client.requested()).as("no further requests").isEqualTo(window + 1);
        client.readAgain();
        assertThat(loops.runUntil(() -> client.requested() == window + 11, LONG)).isTrue();
    }

    @Test
    void confirmedRenewalNamesTheRevisionOfItsArrival() {
        long atArrival = store.revision();
        stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
        ApplyBatch batch = store.beginBatch();
        WriteTxn txn = batch.begin();
        txn.put(ByteString.copyFromUtf8("later"), ByteString.EMPTY, 0);
        txn.commit();
        batch.commit();

        assertThat(loops.runUntil(() -> !client.told().isEmpty(), LONG)).isTrue();
        assertThat(client.told().get(0).getHeader().getRevision()).isEqualTo(atArrival)
                .isLessThan(store.revision());
    }

    @Test
    void renewalOfARevokedLeaseReportsItsEnd() {
        renewWhileItIsRevoked();
        keeper.revoked(LEASE);
        assertThat(loops.runUntil(() -> !client.told().isEmpty(), LONG)).isTrue();
        assertThat(client.told().get(0).getTTL()).isZero();
    }

    @Test
    void leaseExtendedByTheNextLeaderIsRenewed() {
        renewWhileItIsRevoked();
        elect(members.getLast());
        elect(members.get(0));
        assertThat(loops.runUntil(() -> !client.told().isEmpty(), LONG)).isTrue();
        assertThat(client.told().get(0).getTTL()).isEqualTo(TTL_SECONDS);
    }

    /** A revocation of this term may still take effect. */
    @Test
    void lateNoticeOfTheSameElectionRevivesNoLease() {
        renewWhileItIsRevoked();
        keeper.leadershipChanged();
        loops.runFor(Duration.ofSeconds(1));
        assertThat(client.told()).isEmpty();
    }

    /** Renews a lease during its revocation. Committed entries have no effect here, so the lease stays. */
    private void renewWhileItIsRevoked() {
        loops.runFor(Duration.ofSeconds(2 * TTL_SECONDS));
        stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
        loops.runFor(Duration.ofSeconds(1));
        assertThat(client.told()).isEmpty();
    }

    private void renew(int times) {
        int before = client.told().size();
        for (int i = 0; i < times; i++) {
            stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
        }
        assertThat(loops.runUntil(() -> client.told().size() == before + times, LONG)).isTrue();
    }
}
