// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.HardState;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which groups, and which of their generations, a loss of data is about. */
class LossScopeTest {
    private final Hosts hosts = new Hosts(3);

    enum Loss {
        DISK, LOG
    }

    LossScopeTest() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "a");
    }

    @ParameterizedTest
    @CsvSource({"DISK, NEW", "DISK, JOIN", "LOG, NEW", "LOG, JOIN"})
    void newGroupElectsALeaderAfterEachHostWasRepaired(Loss loss, GroupStart others)
            throws IOException {
        for (long id = 1; id <= 3; id++) {
            loseAndRepairFirstGroup(id, loss);
        }

        hosts.start(2, Hosts.config(2, others, 1, 2, 3));
        hosts.start(3, Hosts.config(2, others, 1, 2, 3));
        hosts.pause();
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));

        hosts.write(1, 2, "new");
        hosts.awaitVote(2, 2);
        hosts.awaitVote(3, 2);
    }

    @Test
    void newGroupNeedsOnlyAMajority() throws IOException {
        loseAndRepairFirstGroup(1, Loss.DISK);
        hosts.crash(3);

        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));

        hosts.write(1, 2, "new");
    }

    /** Hosts 1 and 3 have committed an entry. Host 2 has never heard of the group, and must not begin it again with host 1. */
    @ParameterizedTest
    @EnumSource
    void groupThatAPeerOnlyStoresIsPartOfTheLoss(Loss loss) throws IOException {
        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.write(1, 2, "kept");
        hosts.crash(3);
        hosts.open(3);
        hosts.start(3, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.awaitVote(3, 1);
        loseAndRepairFirstGroup(1, loss);
        hosts.crash(3);

        hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.start(2, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.pause();

        assertThat(hosts.node(1, 2).status().votes()).isFalse();
        hosts.open(3);
        hosts.startStored(3);
        hosts.awaitLines(1, 2, "kept");
    }

    @ParameterizedTest
    @EnumSource
    void memberFindsTheGenerationOfItsGroupAgainAlsoAfterACrash(Loss loss) throws IOException {
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 2, "old");
        hosts.destroy(2, 1, 2, 3);
        hosts.begin(2, 1, 2, 3);
        hosts.write(1, 2, "new");
        loseAndRepairFirstGroup(3, loss);

        hosts.start(3, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        hosts.cluster.await(
                () -> hosts.host(3).groups().stream().anyMatch(one -> one.generation() == 1),
                "the generation");
        hosts.crash(3);
        hosts.open(3);
        hosts.startStored(3);

        hosts.awaitLines(3, 2, "new");
        hosts.awaitVote(3, 2);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "1, false"})
    void memberThatBeganGenerationsAloneReturns(int mistakeCount, boolean preVote)
            throws IOException {
        for (int i = 0; i < mistakeCount; i++) {
            hosts.destroy(1, 3);
            hosts.start(3, Hosts.options(GroupConfig
                    .builder(1, GroupStart.NEW, hosts.node(1, 1).members()).preVote(preVote)));
            hosts.cluster.loops.runFor(Cluster.LONG);
        }
        hosts.destroy(1, 3);
        hosts.crash(3);
        hosts.open(3);

        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 1, 2, 3));

        hosts.awaitLines(3, 1, "a");
        hosts.awaitVote(3, 1);
        try (LogLines log = new LogLines()) {
            hosts.crash(3);
            hosts.open(3);
            hosts.startStored(3);
            hosts.awaitVote(3, 1);
            assertThat(log.beginningWith("member has lost data")).isEmpty();
        }
    }

    @Test
    void newAfterADiscardOnAllMembersFailsWithTheWayOut() throws IOException {
        hosts.pause();
        for (long id = 1; id <= 3; id++) {
            hosts.stop(id, 1);
            hosts.host(id).discard(1);
        }

        hosts.begin(1, 1, 2, 3);
        hosts.cluster.loops.runFor(Cluster.LONG);

        for (long id = 1; id <= 3; id++) {
            assertThat(hosts.node(id, 1).running().group().status().failure().orElseThrow())
                    .hasMessageContainingAll("never elect", "destroy it on each host");
        }
        hosts.destroy(1, 1, 2, 3);
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "again");
    }

    @Test
    void listOfManyGroupsComesInParts() throws IOException {
        long last = PeerMessage.StoredGroups.GROUPS_MAX + 10;
        for (long group = 2; group <= last; group++) {
            hosts.node(3, 1).running().host().writer().maybeBegin(group, SnapshotMark.NONE,
                    new HardState(2, 1, 0));
        }
        loseAndRepairFirstGroup(1, Loss.DISK);

        for (long id = 1; id <= 2; id++) {
            hosts.start(id, Hosts.config(last, GroupStart.NEW, 1, 2, 3));
            hosts.start(id, Hosts.config(last + 1, GroupStart.NEW, 1, 2, 3));
        }

        hosts.awaitVote(1, last + 1);
        assertThat(hosts.node(1, last).status().votes()).isFalse();
    }

    private void loseAndRepairFirstGroup(long id, Loss loss) throws IOException {
        hosts.pause();
        if (loss == Loss.DISK) {
            hosts.wipe(id);
        } else {
            hosts.crash(id);
            assertThat(Wal.setAside(hosts.cluster.disk(id), Path.of("/member/wal"))).isPositive();
            hosts.open(id);
        }
        hosts.start(id, Hosts.config(1, GroupStart.NEW, 1, 2, 3));
        hosts.awaitVote(id, 1);
    }
}
