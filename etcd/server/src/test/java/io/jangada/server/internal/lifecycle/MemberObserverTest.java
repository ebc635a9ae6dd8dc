// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.VirtualMember;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.metrics.ServerMetrics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MemberObserverTest {

    @Test
    void lossOfALeaderAndTheNextElectionCountAsOneChange() {
        VirtualMember virtual = new VirtualMember();
        ServerMetrics metrics = new ServerMetrics(false);
        MemberObserver observer = new MemberObserver(1,
                new LeaseKeeper(virtual.loop(), virtual.loops().clock(), Duration.ZERO), metrics,
                () -> {}, () -> {},
                _ -> {});
        observer.leaderChanged(2, 1);
        observer.leaderChanged(0, 2);
        observer.leaderChanged(3, 2);
        assertThat(new String(metrics.text(), StandardCharsets.UTF_8))
                .contains("\netcd_server_leader_changes_seen_total 2\n");
    }
}
