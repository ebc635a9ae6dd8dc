// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.put;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static io.jangada.server.internal.lease.LeaseCluster.AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.call.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests renewals while the members apply nothing, in virtual time. */
class RenewalsTest {
    private static final long LEASE = 7;
    private static final long TTL = 3;
    private static final long OTHER = 8;
    private static final long OTHER_TTL = 40;

    private final LeaseCluster cluster = new LeaseCluster(Applier.VERSION);

    RenewalsTest() throws Exception {
        cluster.apply(grant(LEASE, TTL));
        cluster.apply(grant(OTHER, OTHER_TTL));
        cluster.pass(1);
    }

    private CompletableFuture<Long> soon(CompletableFuture<Long> answer) {
        cluster.pass(Duration.ofMillis(200));
        return answer;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void renewalsPassABusyApplyLoop(int member) {
        cluster.commitUnapplied(1, put("k", 1, LEASE));
        cluster.commitUnapplied(3, revoke(OTHER));
        cluster.commitUnapplied(3, grant(LEASE, 1));
        for (int i = 0; i < 20; i++) {
            assertThat(soon(cluster.renewAt(member, LEASE))).isCompletedWithValue(TTL);
            cluster.pass(1);
        }
        cluster.applyAgain();
        cluster.pass(1);
        assertThat(cluster.exists(LEASE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void renewalWaitsForARevocationThroughAnyMember(int member) {
        cluster.commitUnapplied(member, revoke(LEASE).setHeader(Caller.MEMBER.header()));
        cluster.pass(1);
        assertAnswerWaitsForApplying(LEASE, 0);
    }

    @Test
    void renewalWaitsForAnExpiry() {
        cluster.commitUnapplied(1, put("k", 1, 0));
        cluster.pass(TTL);
        assertAnswerWaitsForApplying(LEASE, 0);
    }

    @Test
    void onlyAnUnappliedGrantDelaysTheAnswerForAMissingLease() {
        cluster.commitUnapplied(2, grant(9, TTL));
        assertThat(soon(cluster.renew(10))).isCompletedWithValue(0L);
        assertAnswerWaitsForApplying(9, TTL);
    }

    @Test
    void leaseOutlastsTheWaitForARevocationThatFails() {
        cluster.commitUnapplied(2, revoke(LEASE).setGrantIndexMax(1));
        CompletableFuture<Long> answer = cluster.renew(LEASE);
        cluster.pass(TTL + 1);
        cluster.applyAgain();
        assertThat(cluster.await(answer)).isEqualTo(TTL);
    }

    @Test
    void newLeaderRenewsAllButTheLeasesThatItsBacklogRevokes() {
        cluster.commitUnapplied(1, revoke(OTHER));
        cluster.loseLeader();
        assertThat(soon(cluster.renew(LEASE))).isCompletedWithValue(TTL);
        assertAnswerWaitsForApplying(OTHER, 0);
    }

    @Test
    void deposedLeaderConfirmsNothing() {
        cluster.isolateLeader();
        CompletableFuture<Long> answer = cluster.renew(OTHER);
        cluster.loseLeader();
        cluster.heal();
        assertThat(cluster.await(answer)).isEqualTo(AGAIN);
    }

    @Test
    void commitOfTheRemovalOfACheckpointIsEnough() {
        cluster.until(() -> !cluster.checkpoints().isEmpty());
        cluster.commitUnapplied(1, put("k", 1, 0));
        assertThat(soon(cluster.renew(OTHER))).isCompletedWithValue(OTHER_TTL);
        cluster.loseLeader();
        cluster.applyAgain();
        assertThat(cluster.remainingSeconds(OTHER)).isGreaterThanOrEqualTo(OTHER_TTL);
    }

    @Test
    void newLeaderRemovesACheckpointThatItHasNotApplied() {
        InternalRaftRequest.Builder checkpoint = InternalRaftRequest.newBuilder();
        checkpoint.getLeaseCheckpointBuilder().addCheckpointsBuilder().setID(OTHER)
                .setRemainingTTL(5);
        cluster.commitUnapplied(1, checkpoint);
        cluster.loseLeader();
        assertThat(soon(cluster.renew(OTHER))).isCompletedWithValue(OTHER_TTL);
        cluster.applyAgain();
        assertThat(cluster.remainingSeconds(OTHER)).isGreaterThanOrEqualTo(OTHER_TTL - 1);
        assertThat(cluster.checkpoints()).isEmpty();
    }

    private void assertAnswerWaitsForApplying(long lease, long ttl) {
        CompletableFuture<Long> answer = soon(cluster.renew(lease));
        assertThat(answer).isNotDone();
        cluster.applyAgain();
        assertThat(cluster.await(answer)).isEqualTo(ttl);
    }
}
