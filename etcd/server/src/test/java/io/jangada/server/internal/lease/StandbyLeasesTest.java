// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.internal.StandbyChange;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The time of leases in a standby, in virtual time. */
@Tag("slow")
class StandbyLeasesTest {
    @Test
    void aLeaseOutlastsTheStandbyAndThenHasItsFullTime() throws Exception {
        LeaseCluster cluster = new LeaseCluster(Applier.VERSION);
        cluster.apply(AppliedLog.grant(1, 60));
        cluster.pass(45);
        assertThat(cluster.checkpoints()).containsKey(1L);

        cluster.apply(InternalRaftRequest.newBuilder()
                .setStandby(StandbyChange.newBuilder().setSource(7).setClose(0)));
        cluster.pass(5);
        long index = cluster.lastIndex();
        cluster.pass(100);
        assertThat(cluster.lastIndex()).as("no revocation is proposed").isEqualTo(index);
        assertThat(cluster.remainingSeconds(1)).isPositive();

        cluster.apply(InternalRaftRequest.newBuilder()
                .setStandby(StandbyChange.newBuilder().setSource(7).setOpen(1)));
        cluster.pass(59);
        assertThat(cluster.exists(1)).isTrue();
        cluster.pass(5);
        assertThat(cluster.exists(1)).isFalse();
    }
}
