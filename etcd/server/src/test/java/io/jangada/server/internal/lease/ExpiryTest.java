// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.put;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a leader ends many leases, and leases with many keys, in virtual time. */
class ExpiryTest {
    private final LeaseCluster cluster = new LeaseCluster(Applier.VERSION);

    ExpiryTest() throws Exception {}

    private void grantWithKeys(long lease, int keys) {
        cluster.apply(grant(lease, 3_600));
        InternalRaftRequest.Builder puts = InternalRaftRequest.newBuilder();
        for (int i = 0; i < keys; i++) {
            puts.getTxnBuilder().addSuccessBuilder()
                    .setRequestPut(put("k" + lease + "/" + i, 0, lease).getPut());
        }
        cluster.apply(puts);
    }

    private long keyCount() {
        return AppliedLog.count(cluster.member(2).store());
    }

    @Tag("slow")
    @Test
    void writeWaitsForOneRoundOfAMassExpiry() {
        cluster.moveLeaderTo(2);
        LongStream.rangeClosed(1, 12)
                .forEach(lease -> grantWithKeys(lease, Expiry.KEYS_PER_ROUND / 4));
        cluster.commitUnapplied(2, put("before", 1, 0));
        long before = cluster.lastIndex();
        cluster.advance(3_600);
        cluster.pass(2);
        assertThat(cluster.lastIndex()).isEqualTo(before + 4);

        cluster.applyAgain();
        cluster.apply(put("between", 1, 0));
        assertThat(keyCount()).isPositive();
        cluster.pass(Duration.ofMillis(100));
        assertThat(keyCount()).as("the rounds wait for no check").isZero();
    }

    @Test
    void smallLeasesShareARoundUpToTheLimit() {
        cluster.moveLeaderTo(2);
        cluster.until(LongStream.rangeClosed(1, Expiry.LEASES_MAX + 1)
                .mapToObj(id -> cluster.propose(grant(id, 60)))
                .toList().getLast()::isDone);
        cluster.commitUnapplied(2, put("before", 1, 0));
        long before = cluster.lastIndex();
        cluster.advance(60);
        cluster.pass(2);
        assertThat(cluster.lastIndex()).isEqualTo(before + Expiry.LEASES_MAX);
        cluster.applyAgain();
        cluster.until(() -> !cluster.exists(Expiry.LEASES_MAX + 1));
    }

    /** Each entry deletes one key, and the client's member proposes only the first entry. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderFinishesARevocationThatHasBegun(boolean losesLeader) {
        grantWithKeys(1, 50);
        cluster.apply(publish(1, 1));
        cluster.apply(revoke(1));
        cluster.until(() -> keyCount() < 50);
        if (losesLeader) {
            cluster.loseLeader();
        }
        assertThat(keyCount()).isPositive();
        assertThat(cluster.await(cluster.renewAt(2, 1))).isZero();
        cluster.pass(1);
        assertThat(keyCount()).isZero();
    }
}
