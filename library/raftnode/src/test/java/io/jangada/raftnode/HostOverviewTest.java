// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a host with many groups logs and counts. */
@Tag("slow")
class HostOverviewTest {
    private final Fleet fleet = new Fleet(25, _ -> List.of(1L));

    @Test
    void tenGroupsLogAnEventAndOneLineCountsTheOthers() throws IOException {
        try (LogLines log = new LogLines()) {
            fleet.start().run(30);

            assertThat(log.beginningWith("group started")).hasSize(10);
            assertThat(log.beginningWith("leader changed")).hasSize(10);
            assertThat(log.beginningWith("in more groups")).hasSize(2)
                    .contains(
                            "in more groups: group started member=1 groups=15 lowest=11 highest=25");
        }
    }

    @Test
    void afterABurstAnyGroupLogsAgain() throws IOException {
        Fleet three = Fleet.onThreeHosts(12).start();
        for (long group = 1; group <= 12; group++) {
            three.run(group == 1 ? 20 : 10);
            try (LogLines log = new LogLines()) {
                three.cluster.succeed(
                        three.node(1, group).transferLeadership(three.leader(group) % 3 + 1));
                three.run(1);
                assertThat(log.beginningWith("leader changed")).hasSizeGreaterThanOrEqualTo(3);
            }
        }
    }

    @Test
    void aFailedLogIsSummedUpBeforeTheHostCloses() throws IOException {
        fleet.start();
        try (LogLines log = new LogLines()) {
            fleet.cluster.disk(1).failForces(1);
            fleet.cluster.result(fleet.node(1, 1).propose(Journal.line("fails")));
            fleet.run(1);
            assertThat(fleet.host(1).status())
                    .hasToString("groups=0 leaders=0 leaderless=0 awake=0 abstaining=0 failed=25");
            fleet.cluster.result(fleet.host(1).closeAsync());

            assertThat(log.beginningWith("group stopped")).hasSize(10);
            assertThat(log.beginningWith("in more groups: group stopped")).singleElement()
                    .asString()
                    .contains("groups=15");
        }
    }

    @Test
    void aSlowDiskHasOneLineAndReachesTheObserversOfIdleGroups() throws IOException {
        List<Duration> told = new ArrayList<>();
        fleet.start().node(1, 25).addObserver(new RaftObserver() {
            @Override
            public void diskSlow(Duration took) {
                told.add(took);
            }
        });
        try (LogLines log = new LogLines()) {
            fleet.cluster.stalls.forcesTake(1, Duration.ofSeconds(2));
            fleet.cluster.succeed(fleet.node(1, 1).propose(Journal.line("slow")));

            assertThat(log.beginningWith("the disk is slow")).hasSize(1);
            assertThat(told).containsExactly(Duration.ofMillis(500));
        }
    }

    @Test
    void aHostWithoutItsPeersCountsItsGroupsAsLeaderless() throws IOException {
        Fleet three = Fleet.onThreeHosts(3);
        three.start(1);
        three.cluster.result(three.node(1, 3).stop());

        assertThat(three.host(1).status())
                .hasToString("groups=2 leaders=0 leaderless=2 awake=2 abstaining=2 failed=0");
    }
}
