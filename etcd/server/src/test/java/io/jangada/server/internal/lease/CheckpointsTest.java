// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.raise;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static io.jangada.server.internal.lease.LeaseCluster.AGAIN;
import static io.jangada.server.internal.lease.LeaseCluster.INTERVAL_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.internal.apply.Applier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how leaders store, follow and remove the checkpoints of leases, in virtual time. */
@Tag("slow")
class CheckpointsTest {
    private static final long LEASE = 7;
    private static final long TTL = 40;

    private final LeaseCluster cluster = new LeaseCluster(Applier.VERSION);

    CheckpointsTest() throws Exception {
        cluster.apply(grant(LEASE, TTL));
    }

    private void awaitCheckpoint() {
        cluster.until(() -> !cluster.checkpoints().isEmpty());
    }

    private void awaitProposal() {
        long before = cluster.lastIndex();
        cluster.until(() -> cluster.lastIndex() > before);
        assertThat(cluster.checkpoints()).isEmpty();
    }

    private void assertNextLeaderGivesTheFullTime() {
        cluster.loseLeader();
        var _ = cluster.renew(LEASE + 1); // Any question makes it try to read the checkpoints.
        assertThat(cluster.remainingSeconds(LEASE)).isEqualTo(TTL);
    }

    @Test
    void newLeaderContinuesFromTheLastCheckpointAndAnElectionTimeout() {
        cluster.pass(2 * INTERVAL_SECONDS + 2);
        assertThat(cluster.checkpoints()).isEqualTo(Map.of(LEASE, 20L));
        assertThat(cluster.distinctHashes()).hasSize(1);
        cluster.loseLeader();
        cluster.pass(Duration.ofMillis(20_900));
        assertThat(cluster.exists(LEASE)).isTrue();
        cluster.pass(2);
        assertThat(cluster.exists(LEASE)).isFalse();
    }

    @Test
    void leaseEndsAlthoughNoLeaderStaysForItsWholeTime() {
        for (int round = 0; round < 4; round++) {
            cluster.pass(INTERVAL_SECONDS + 5);
            cluster.moveLeaderTo(2);
            cluster.moveLeaderTo(1);
        }
        assertThat(cluster.exists(LEASE)).isFalse();
    }

    /** At its election, the new leader does not know yet that the removal is committed. */
    @Test
    void renewalRemovesTheCheckpointBeforeItIsAnswered() {
        awaitCheckpoint();
        cluster.pass(1);
        assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(TTL);
        assertNextLeaderGivesTheFullTime();
    }

    @Test
    void renewalRemovesACheckpointThatIsNotCommittedYet() {
        awaitProposal();
        assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(TTL);
        cluster.pass(1);
        assertNextLeaderGivesTheFullTime();
    }

    @Test
    void newLeaderFollowsACheckpointThatItHadNotApplied() {
        awaitCheckpoint();
        cluster.loseLeader();
        assertThat(cluster.checkpoints()).isEmpty();
        assertThat(cluster.remainingSeconds(LEASE)).isBetween(30L, 31L);
    }

    @Test
    void leaderWithoutTheGateRemovesCheckpointsAndStoresNone() {
        awaitCheckpoint();
        cluster.moveLeaderTo(2);
        cluster.pass(1);
        assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(TTL);
        cluster.pass(2 * INTERVAL_SECONDS);
        assertNextLeaderGivesTheFullTime();
    }

    @Test
    void renewalIsNotConfirmedIfTheRemovalFails() {
        awaitCheckpoint();
        cluster.isolateLeader();
        assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(AGAIN);
    }

    @Test
    void renewalFindsNoLeaseIfItIsRevokedBeforeTheRemoval() {
        awaitCheckpoint();
        var _ = cluster.propose(revoke(LEASE));
        assertThat(cluster.await(cluster.renew(LEASE))).isZero();
    }

    /** The keeper checks every 500 ms. It proposes the second checkpoint while the new grant is in the log, but not applied. */
    @Test
    void checkpointSparesALaterLeaseWithTheSameId() {
        awaitProposal();
        cluster.pass(Duration.ofMillis(498));
        long before = cluster.lastIndex();
        cluster.advance(INTERVAL_SECONDS);
        var _ = cluster.propose(revoke(LEASE));
        cluster.apply(grant(LEASE, TTL));
        cluster.pass(1);
        assertThat(cluster.lastIndex()).isEqualTo(before + 3);
        assertThat(cluster.checkpoints()).isEmpty();
    }

    @Test
    void youngerLeaseGetsACheckpointThatFallsDueDuringARemoval() {
        awaitCheckpoint();
        cluster.apply(grant(LEASE + 1, TTL));
        cluster.advance(INTERVAL_SECONDS);
        assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(TTL);
        cluster.pass(1);
        assertThat(cluster.checkpoints()).containsOnlyKeys(LEASE + 1);
    }

    @Test
    void leaseThatIsRenewedOftenCausesNoEntries() {
        long before = cluster.lastIndex();
        for (int i = 0; i < 3; i++) {
            cluster.pass(INTERVAL_SECONDS - 1);
            assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(TTL);
        }
        assertThat(cluster.lastIndex()).isEqualTo(before);
    }

    /** An older release would refuse the entry, and would renew a lease without removing its checkpoint. */
    @Test
    void checkpointsBeginWhenAllMembersKnowThem() throws Exception {
        LeaseCluster mixed = new LeaseCluster(2);
        mixed.apply(grant(LEASE, TTL));
        long before = mixed.lastIndex();
        mixed.pass(INTERVAL_SECONDS + 5);
        assertThat(mixed.lastIndex()).isEqualTo(before);
        mixed.apply(raise(3));
        mixed.pass(1);
        assertThat(mixed.checkpoints()).isEqualTo(Map.of(LEASE, 25L));
    }

    @Test
    void manyLeasesShareEntries() {
        cluster.apply(revoke(LEASE));
        List<Long> ids = LongStream.range(-10L * Checkpoints.LEASES_PER_ENTRY, 0).boxed().toList();
        cluster.until(
                ids.stream().map(id -> cluster.propose(grant(id, TTL))).toList().getLast()::isDone);
        long before = cluster.lastIndex();
        cluster.advance(INTERVAL_SECONDS);
        cluster.pass(1);
        assertThat(cluster.checkpoints()).hasSameSizeAs(ids);
        assertThat(cluster.lastIndex()).isEqualTo(before + 10);

        assertThat(ids.stream().map(cluster::renew).toList()).extracting(cluster::await)
                .containsOnly(TTL);
        assertThat(cluster.checkpoints()).isEmpty();
        assertThat(cluster.lastIndex()).as("the first removal waits for no others")
                .isEqualTo(before + 10 + 11);
    }

    @Test
    void renewalsBeyondTheLimitMustAskAgain() {
        awaitCheckpoint();
        List<CompletableFuture<Long>> waiting = Stream.generate(() -> cluster.renew(LEASE))
                .limit(Checkpoints.WAITING_MAX).toList();
        assertThat(cluster.await(cluster.renew(LEASE))).isEqualTo(AGAIN);
        assertThat(cluster.await(waiting.getLast())).isEqualTo(TTL);
    }
}
