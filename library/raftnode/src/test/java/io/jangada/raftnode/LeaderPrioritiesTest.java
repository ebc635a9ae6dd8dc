// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.DropReason;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One group, which member 1 leads at first. */
@Tag("slow")
class LeaderPrioritiesTest {
    private final Fleet fleet = Fleet.onThreeHosts(1).start();
    private final Cluster cluster = fleet.cluster;

    LeaderPrioritiesTest() throws IOException {}

    @Test
    void theLeaderMovesStraightToTheHighestPriority() {
        fleet.priorities(1, Map.of(2L, 1, 3L, 2));

        assertThat(fleet.transfersIn(10)).isEqualTo(1);
        assertThat(fleet.leader(1)).isEqualTo(3);
    }

    @Test
    void theSecondLeadsWhileTheFirstIsAway() {
        cluster.hub.isolate(3);
        fleet.priorities(1, Map.of(2L, 1, 3L, 2));
        fleet.run(5);
        assertThat(fleet.leader(1)).isEqualTo(2);

        cluster.hub.heal();
        fleet.run(5);
        assertThat(fleet.leader(1)).isEqualTo(3);
    }

    @Test
    void theSecondLeadsIfTheFirstDoesNotRunTheGroup() {
        cluster.result(fleet.node(3, 1).stop());
        fleet.priorities(1, Map.of(2L, 1, 3L, 2));

        assertThat(fleet.transfersIn(20)).isEqualTo(1);
        assertThat(fleet.leader(1)).isEqualTo(2);
    }

    @Test
    void prioritiesInACircleMoveNothingAndAreLoggedOnce() {
        try (LogLines log = new LogLines()) {
            for (long id = 1; id <= 3; id++) {
                fleet.node(id, 1).leaderPriorities(Map.of(id % 3 + 1, 1));
            }

            assertThat(fleet.transfersIn(20)).isZero();
            assertThat(log.beginningWith("members differ in their priorities")).hasSize(1);
        }
    }

    @Test
    void aFullDiskWinsOverAPriority() {
        fleet.priorities(1, Map.of(1L, 1));
        fleet.node(1, 1).stateFull(true);
        assertThat(fleet.transfersIn(100)).isEqualTo(1);

        fleet.node(1, 1).stateFull(false);
        fleet.run(65);
        assertThat(fleet.leader(1)).isEqualTo(1);
    }

    @Test
    void aMemberWhoseStateMachineLagsDoesNotLead() {
        cluster.stalls.stallApplies(3, true);
        cluster.succeed(fleet.node(1, 1).propose(Journal.line("waits")));
        fleet.priorities(1, Map.of(3L, 1));
        assertThat(fleet.transfersIn(10)).isZero();

        cluster.stalls.stallApplies(3, false);
        assertThat(fleet.transfersIn(20)).isEqualTo(1);
    }

    @Test
    void aMemberThatLacksEntriesInterruptsNoWrites() {
        cluster.loses = parcel -> parcel.to() == 3
                && parcel.message().orElse(null) instanceof Message.AppendRequest;
        fleet.priorities(1, Map.of(3L, 1));

        for (int i = 0; i < 30; i++) {
            assertThat(cluster.result(fleet.node(1, 1).propose(Journal.line("on"))))
                    .isInstanceOf(ProposalResult.Applied.class);
            cluster.loops.runFor(Duration.ofMillis(300));
        }
    }

    @Test
    void peersThatIgnoreOffersGetNoLeader() {
        cluster.peers(1).losesNote = note -> PeerMessage.decode(note)
                .orElseThrow() instanceof PeerMessage.LeaderOffer;
        fleet.priorities(1, Map.of(3L, 1));

        assertThat(fleet.transfersIn(10)).isZero();
    }

    @Test
    void failedTransfersAreRepeatedEverLessOften() {
        cluster.loses = parcel -> parcel.message().orElse(null) instanceof Message.TimeoutNow;
        fleet.priorities(1, Map.of(3L, 1));
        fleet.run(100);

        assertThat(fleet.transfersIn(130)).isBetween(1, 2);
    }

    @Test
    void aTransferByTheApplicationHoldsForHalfAMinute() {
        fleet.priorities(1, Map.of(1L, 1));
        cluster.succeed(fleet.node(1, 1).transferLeadership(2));
        assertThat(fleet.transfersIn(29)).isZero();

        fleet.run(40);
        assertThat(fleet.leader(1)).isEqualTo(1);
    }

    @Test
    void theMemberWithTheHighestPriorityCanBeRemoved() {
        fleet.priorities(1, Map.of(1L, 1));
        cluster.succeed(fleet.node(1, 1).membership().remove(1));

        assertThat(fleet.transfersIn(70)).isZero();
        assertThat(fleet.node(2, 1).status().confState().voters()).containsExactly(2L, 3L);
    }

    @Test
    void aTransferThatAStopOvertakesIsRefused() {
        var transfer = fleet.node(1, 1).transferLeadership(2);
        cluster.result(fleet.node(1, 1).stop());

        assertThat(transfer)
                .isCompletedWithValue(new TransferResult.Refused(DropReason.STOPPED, 0));
    }

    @Test
    void memberZeroIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> fleet.priorities(1, Map.of(0L, 1)))
                .withMessageContaining("member id 0");
    }
}
