// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.WriteTxn;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.member.LocalMember;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests what a leader does when leases expire, in virtual time. */
class LeaseKeeperTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final long LEASE = 7;

    private final VirtualMember virtual = new VirtualMember();
    private final VirtualEventLoops loops = virtual.loops();
    private final CommittedCommands committed = new CommittedCommands();

    /**
     * The member itself proposes the revocation, so that it deletes the keys of all users. The term makes it void if another leader has
     * renewed the lease.
     */
    @Test
    void revocationIsProposedByTheMemberWithItsTerm() throws Exception {
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            LocalMember member = virtual.start(store, committed);
            LeaseKeeper keeper = new LeaseKeeper(virtual.loop(), loops.clock(), Duration.ZERO);
            keeper.start(member);
            assertThat(loops.runUntil(() -> member.status().isLeader(), LONG)).isTrue();
            keeper.leadershipChanged();
            keeper.granted(LEASE, 1);
            assertThat(loops.runUntil(() -> !committed.all().isEmpty(), LONG)).isTrue();

            InternalRaftRequest revoke = request(committed.all().get(0));
            assertThat(revoke.getLeaseRevoke().getID()).isEqualTo(LEASE);
            assertThat(member.status().term()).isPositive();
            assertThat(revoke.getHeader()).isEqualTo(
                    Caller.MEMBER.header().toBuilder().setTerm(member.status().term()).build());
        }
    }

    /** After a suspended machine resumes, all members continue at once, but the clients' renewals arrive a moment later. */
    @Test
    void leaseIsExtendedByATimeInWhichNoClientCouldRenewIt() throws Exception {
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            LocalMember member = virtual.start(store, committed);
            Duration[] suspended = {Duration.ZERO};
            LeaseKeeper keeper = new LeaseKeeper(virtual.loop(),
                    () -> loops.clock().nanos() + suspended[0].toNanos(), Duration.ZERO);
            keeper.start(member);
            assertThat(loops.runUntil(() -> member.status().isLeader(), LONG)).isTrue();
            keeper.leadershipChanged();
            keeper.granted(LEASE, 10);
            loops.runFor(Duration.ofSeconds(5));
            suspended[0] = Duration.ofMinutes(1);
            loops.runFor(Duration.ofSeconds(4));
            assertThat(committed.all()).isEmpty();
            assertThat(loops.runUntil(() -> !committed.all().isEmpty(), LONG)).isTrue();
        }
    }

    @Test
    void timeThatATestPassesCountsRightAfterAnElection() throws Exception {
        try (MvccStore store = MvccStore.open(new MemoryBackend())) {
            ApplyBatch batch = store.beginBatch();
            WriteTxn txn = batch.begin();
            txn.grantLease(LEASE, 3_600);
            txn.commit();
            batch.commit();
            LocalMember member = virtual.start(store, committed);
            LeaseKeeper keeper = new LeaseKeeper(virtual.loop(), loops.clock(), Duration.ZERO);
            keeper.start(member);
            assertThat(loops.runUntil(() -> member.status().isLeader(), LONG)).isTrue();
            keeper.advance(Duration.ofMinutes(61));
            assertThat(loops.runUntil(() -> !committed.all().isEmpty(), LONG)).isTrue();
        }
    }

    @Test
    void stoppedMemberDoesNotReadItsStore() throws Exception {
        MvccStore store = MvccStore.open(new MemoryBackend());
        LocalMember member = virtual.start(store, committed);
        LeaseKeeper keeper = new LeaseKeeper(virtual.loop(), loops.clock(), Duration.ZERO);
        assertThat(loops.runUntil(() -> member.status().isLeader(), LONG)).isTrue();
        var _ = member.node().stop();
        assertThat(loops.runUntil(() -> member.status().stopped(), LONG)).isTrue();
        store.close();
        keeper.start(member);
        keeper.leadershipChanged();
        loops.runFor(LONG);
        assertThat(committed.all()).isEmpty();
    }

    private static InternalRaftRequest request(Command command)
            throws InvalidProtocolBufferException {
        return InternalRaftRequest.parseFrom(command.data().asByteBuffer());
    }
}
