// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Host 9 knows the old disk of host 1 from group 2. It proves that loss while host 1 runs group 1 on a new disk. In virtual time. */
@Tag("slow")
class ReinstalledHostTest {
    private static final long OUTSIDER = 9;

    private final Hosts hosts = new Hosts(1);
    private final Cluster cluster = hosts.cluster;

    ReinstalledHostTest() throws IOException {
        hosts.open(OUTSIDER);
        hosts.begin(2, 1, OUTSIDER);
        hosts.write(1, 2, "other group");
        hosts.pause();
        hosts.crash(OUTSIDER);
    }

    /** The snapshot of host 1 names the voter that it has replaced, even if that one has been dead all along. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatTheHostHasJoinedGetsARepair(boolean replacesDeadVoter) throws IOException {
        hosts.crash(1);
        open(2, 3, 4);
        hosts.begin(1, 2, 3, 4);
        hosts.lead(2, 1);
        hosts.write(2, 1, "true");
        if (replacesDeadVoter) {
            hosts.crash(4);
        }
        cluster.disks.remove(1L);
        open(1);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.node(2, 1).membership().move(4, Hosts.member(1), Cluster.LONG));
        hosts.pause();

        try (LogLines log = new LogLines()) {
            proveLoss();
            hosts.awaitVote(1, 1);
            assertThat(log.beginningWith("member has caught up and votes again")).hasSize(1);
        }

        hosts.crash(3);
        hosts.write(2, 1, "with its acknowledgement");
        hosts.awaitLines(1, 1, "true", "with its acknowledgement");
    }

    /** Member 3 has the true log. It would prove nothing later, because the loss is on record by then. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupWithAFounderThatTheHostHasNeverMetIsStray(boolean isFounderRemoved)
            throws IOException {
        open(2, 3);
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "true");
        hosts.pause();
        hosts.crash(3);
        beginAgain(1, 2);
        if (isFounderRemoved) {
            hosts.done(hosts.lead(1, 1).membership().remove(3));
        }

        proveLoss();

        assertThat(isLeftBehind()).isTrue();
    }

    @Test
    void sparedGroupIsStrayOnceAFormerMemberHasEntries() throws IOException {
        growAndBeginAgain();
        List.of(2L, 3L).forEach(hosts::crash);
        proveLoss();
        assertThat(isLeftBehind()).isFalse();

        hosts.open(4);
        hosts.startStored(4);
        hosts.pause();

        assertThat(isLeftBehind()).isTrue();
    }

    /** The other two founders have not heard of their losses, so they repair host 1. */
    @Test
    void repairByTheOtherHistoryKeepsTheProof() throws IOException {
        growAndBeginAgain();
        cluster.loses = parcel -> parcel.from() > 3 && parcel.to() != 1;
        proveLoss();
        hosts.awaitVote(1, 1);
        hosts.lead(2, 1);

        hosts.open(4);
        hosts.startStored(4);
        hosts.pause();

        assertThat(isLeftBehind()).isTrue();
    }

    /** Member 4 has crashed before it saved any promise of host 1. */
    @Test
    void formerMemberThatLeadsShowsThatARepairedLogIsStray() throws IOException {
        open(2, 3, 4, 5);
        hosts.begin(1, 1, 2, 3);
        for (long id = 4; id <= 5; id++) {
            hosts.start(id, Hosts.config(1, GroupStart.JOIN, id));
            hosts.done(hosts.lead(1, 1).membership().move(id - 2, Hosts.member(id), Cluster.LONG));
        }
        hosts.write(1, 1, "true");
        List.of(4L, 5L).forEach(hosts::crash);
        beginAgain(1, 2, 3);
        cluster.loses = parcel -> Math.max(parcel.from(), parcel.to()) > 3
                && List.of(2L, 3L).contains(Math.min(parcel.from(), parcel.to()));
        proveLoss();
        hosts.awaitVote(1, 1);
        hosts.lead(2, 1);

        open(4, 5);
        hosts.startStored(4);
        hosts.startStored(5);
        hosts.write(4, 1, "true again");
        hosts.pause();

        assertThat(isLeftBehind()).isTrue();
        assertThat(hosts.journal(1, 1).lines()).containsExactly("wrong");
    }

    /** A host with many groups asks a stranger about none of them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void strangerThatHasNotStartedTheGroupStillShowsThatItIsStray(boolean hasManyGroups)
            throws IOException {
        growAndBeginAgain();
        if (hasManyGroups) {
            hosts.begin(3, 1, 2, 3);
        }

        hosts.open(4);
        hosts.pause();

        assertThat(isLeftBehind()).isTrue();
    }

    /** Otherwise the learner would keep the lost run, and its answers would not count against an older copy of the new disk. */
    @Test
    void onlyVoterWithALearnerIsNotProvisional() throws IOException {
        hosts.wipe(1);
        hosts.open(OUTSIDER);
        hosts.begin(1, 1);
        hosts.startStored(OUTSIDER);
        hosts.pause();
        hosts.start(OUTSIDER, Hosts.config(1, GroupStart.JOIN, OUTSIDER));
        hosts.done(hosts.node(1, 1).membership().addLearner(Hosts.member(OUTSIDER)));
        hosts.pause();
        MemoryDisk copy = cluster.disk(1).afterCrash();
        hosts.write(1, 1, "acknowledged");
        hosts.pause();

        hosts.crash(1);
        cluster.disks.put(1L, copy);
        hosts.open(1);
        hosts.startStored(1);
        hosts.pause();

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
    }

    /* All founders start on empty directories. The true group has since got member 4, which they do not know. */
    private void growAndBeginAgain() throws IOException {
        open(2, 3, 4);
        hosts.begin(1, 1, 2, 3);
        hosts.start(4, Hosts.config(1, GroupStart.JOIN, 4));
        hosts.done(hosts.lead(1, 1).membership().addVoter(Hosts.member(4), Cluster.LONG));
        cluster.loops.runFor(Duration.ofSeconds(15)); // Host 4 saves its peers' promises every ten seconds.
        hosts.crash(4);
        beginAgain(1, 2, 3);
    }

    private boolean isLeftBehind() {
        return hosts.node(1, 1).running().recovery().votingRight().isLeftBehind();
    }

    private void open(long... ids) throws IOException {
        for (long id : ids) {
            hosts.open(id);
        }
    }

    private void beginAgain(long... late) throws IOException {
        for (long id : late) {
            hosts.crash(id);
            cluster.disks.put(id, new MemoryDisk());
        }
        for (long id : late) {
            hosts.open(id);
            hosts.start(id, ThreeVoters.CONFIG);
        }
        hosts.write(1, 1, "wrong");
        hosts.pause();
    }

    private void proveLoss() throws IOException {
        hosts.open(OUTSIDER);
        hosts.startStored(OUTSIDER);
        cluster.loops.runFor(Duration.ofSeconds(10));
    }
}
