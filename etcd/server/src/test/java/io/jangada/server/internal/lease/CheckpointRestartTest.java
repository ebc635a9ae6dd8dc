// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseGrpc;
import io.jangada.api.etcd.LeaseTimeToLiveRequest;
import io.jangada.api.etcd.LeaseTimeToLiveResponse;
import io.jangada.api.etcd.MaintenanceGrpc;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.server.OneMember;
import io.jangada.server.config.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checkpoints of leases on a real member with its disk. */
class CheckpointRestartTest {
    private static final long LEASE = 7;

    @Tag("slow")
    @Test
    void restartDoesNotGiveALeaseItsFullTimeAgain(@TempDir Path folder) throws Exception {
        try (OneMember member = OneMember.start(OneMember.config(folder).build(),
                ServerOptions.DEFAULT.withLeaseCheckpointInterval(Duration.ofMinutes(5)))) {
            var _ = LeaseGrpc.newBlockingStub(member.channel())
                    .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_600).build());
            assertThat(timeToLive(member).getTTL()).isGreaterThan(3_400);
            long before = appliedIndex(member);
            member.server().advanceLeases(Duration.ofMinutes(30));
            while (appliedIndex(member) == before) {
                Thread.onSpinWait();
            }
        }
        try (OneMember member = OneMember.start(folder)) {
            LeaseTimeToLiveResponse lease = timeToLive(member);
            assertThat(lease.getTTL()).isBetween(1_600L, 1_900L);
            assertThat(lease.getGrantedTTL()).isEqualTo(3_600);
        }
    }

    private static LeaseTimeToLiveResponse timeToLive(OneMember member) {
        return LeaseGrpc.newBlockingStub(member.channel())
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build());
    }

    private static long appliedIndex(OneMember member) {
        return MaintenanceGrpc.newBlockingStub(member.channel())
                .status(StatusRequest.getDefaultInstance()).getRaftAppliedIndex();
    }
}
