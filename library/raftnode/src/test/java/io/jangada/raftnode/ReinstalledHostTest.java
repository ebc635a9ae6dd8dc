// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.state.Bindings;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
        cluster.waivesFounders = true;
        hosts.open(OUTSIDER);
        hosts.begin(2, 1, OUTSIDER);
        hosts.write(1, 2, "other group");
        hosts.pause();
        hosts.crash(OUTSIDER);
    }

    /** The first snapshot of host 1 names the voter that it has replaced, even if that one is dead. A later one does not show the move. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatHasMovedToTheHostGetsARepair(boolean replacesDeadVoter) throws IOException {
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
        if (!replacesDeadVoter) {
            snapshotAndRestart();
        }

        try (LogLines log = new LogLines()) {
            proveLoss();
            hosts.awaitVote(1, 1);
            assertThat(log.beginningWith("member has caught up and votes again")).hasSize(1);
        }

        hosts.crash(3);
        hosts.write(2, 1, "with its acknowledgement");
        hosts.awaitLines(1, 1, "true", "with its acknowledgement");
    }

    @Test
    void groupThatWasNotRunningGetsARepair() throws IOException {
        moveToNewDisk();
        hosts.crash(1);
        hosts.open(1);
        hosts.pause();

        proveLoss();
        hosts.startStored(1);
        hosts.pause();

        assertRepaired();
    }

    private void moveToNewDisk() throws IOException {
        hosts.wipe(1);
        open(2, 3, 4);
        hosts.begin(1, 2, 3, 4);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.lead(2, 1).membership().move(4, Hosts.member(1), Cluster.LONG));
        hosts.pause();
    }

    @Test
    void groupThatTheStrangerHasDestroyedDoesNotCount() throws IOException {
        open(OUTSIDER);
        hosts.start(OUTSIDER, Hosts.config(1, GroupStart.NEW, OUTSIDER));
        hosts.write(OUTSIDER, 1, "earlier");
        hosts.destroy(1, OUTSIDER);
        hosts.crash(OUTSIDER);
        moveToNewDisk();

        proveLoss();

        assertRepaired();
    }

    @Test
    void groupThatWasRepairedBeforeGetsAnotherRepair() throws IOException {
        hosts.wipe(1);
        open(2, 3);
        hosts.begin(1, 1, 2, 3);
        hosts.write(2, 1, "first");
        hosts.pause();
        hosts.destroy(1, 1);
        hosts.pause();
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1, 2, 3));
        hosts.awaitVote(1, 1);
        snapshotAndRestart();
        assertThat(hosts.node(1, 1).running().reported().repair().bindings().ownLogId())
                .isPositive();

        proveLoss();

        assertRepaired();
    }

    @Test
    void repairWaitsForAVoterThatIsDown() throws IOException {
        moveToNewDisk();
        hosts.crash(3);
        snapshotAndRestart();

        proveLoss();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        open(3);
        hosts.startStored(3);

        assertRepaired();
    }

    /** Release 0.7.0 has written such records. */
    @Test
    void recordOfAMoveKeepsNoGroupOnAFullDisk() throws IOException {
        open(2, 3, 4);
        hosts.begin(1, 2, 3, 4);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.lead(2, 1).membership().move(4, Hosts.member(1), Cluster.LONG));
        Bindings bindings = hosts.node(1, 1).running().reported().repair().bindings();
        bindings.claim(new Binding(new EntryId(2, 5), 0, 0, false));
        bindings.save();
        cluster.disk(1).faults((call, path) -> Optional
                .of(new DiskFault(DiskError.ENOSPC, DiskFault.Done.A_PART))
                .filter(_ -> call == DiskCall.WRITE
                        && path.toString().contains(HostFile.BINDINGS.suffix())));

        hosts.destroy(1, 1);

        assertThat(hosts.host(1).groups()).extracting(HostedGroup::group).containsExactly(2L);
    }

    @Test
    void groupWhoseLearnerProvesTheLossGetsARepair() throws IOException {
        hosts.crash(1);
        open(2, 3, 4);
        hosts.begin(1, 2, 3, 4);
        hosts.lead(2, 1);
        cluster.disks.remove(1L);
        open(1);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.node(2, 1).membership().move(4, Hosts.member(1), Cluster.LONG));
        cluster.loses = parcel -> parcel.from() + parcel.to() == 1 + OUTSIDER;
        open(OUTSIDER);
        hosts.start(OUTSIDER, Hosts.config(1, GroupStart.JOIN, OUTSIDER));
        hosts.done(hosts.node(2, 1).membership().addLearner(Hosts.member(OUTSIDER)));
        hosts.pause();

        cluster.loses = _ -> false;
        hosts.pause();

        assertRepaired();
    }

    /** Member 4 may have the true log. */
    @Test
    void memberKeepsItsDataWhileAVoterThatItHasNeverMetIsAway() throws IOException {
        hosts.crash(1);
        cluster.disks.remove(1L);
        open(1, 2, 3);
        GroupConfig founders = Hosts.config(1, GroupStart.NEW, 2, 3, 4);
        hosts.start(2, founders);
        hosts.start(3, founders);
        hosts.write(2, 1, "wrong");
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.lead(2, 1).membership().move(3, Hosts.member(1), Cluster.LONG));
        hosts.pause();

        proveLoss();

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.journal(1, 1).lines()).containsExactly("wrong");
    }

    /** The group begins again, and moves to host 1. Member 3 has the true log, but has not started it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trueMemberThatRemembersTheLostDiskKeepsItsHistory(boolean hasManyGroups)
            throws IOException {
        open(2, 3);
        growFromSecondHost(1, 3);
        cluster.loops.runFor(Duration.ofSeconds(15)); // Host 3 saves its peers' promises every ten seconds.
        List.of(1L, 2L, 3L).forEach(hosts::crash);
        cluster.disks.keySet().removeAll(List.of(1L, 2L));
        open(1, 2, 4);
        growFromSecondHost(4);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.node(2, 1).membership().move(4, Hosts.member(1), Cluster.LONG));
        if (hasManyGroups) {
            hosts.begin(3, 1, 2);
        }

        open(3);
        hosts.pause();
        hosts.startStored(3);

        assertApartFrom(3);
    }

    /** The stranger has joined the true group while host 1 was down, so it remembers no promise there. It has not started the group yet. */
    @Test
    void trueMemberThatHasNeverMetTheHostInTheGroupKeepsItsHistory() throws IOException {
        open(2, 3);
        growFromSecondHost(1, 3);
        hosts.crash(1);
        open(OUTSIDER);
        hosts.start(OUTSIDER, Hosts.config(1, GroupStart.JOIN, OUTSIDER));
        hosts.done(hosts.node(2, 1).membership().addLearner(Hosts.member(OUTSIDER)));
        hosts.pause();
        List.of(2L, 3L, OUTSIDER).forEach(hosts::crash);
        cluster.disks.keySet().removeAll(List.of(1L, 2L));
        open(1, 2, 4);
        growFromSecondHost(4);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));
        hosts.done(hosts.node(2, 1).membership().move(4, Hosts.member(1), Cluster.LONG));

        open(OUTSIDER);
        hosts.start(OUTSIDER, Hosts.config(2, GroupStart.NEW, 1, OUTSIDER));
        hosts.pause();
        hosts.startStored(OUTSIDER);

        assertApartFrom(OUTSIDER);
    }

    @Test
    void groupThatHasGrownToTheHostGetsARepair() throws IOException {
        hosts.wipe(1);
        open(2, 3);
        growFromSecondHost(1, 3);

        proveLoss();

        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatHasGrownByAJointChangeKeepsRunning(boolean demotesFounder) throws IOException {
        hosts.wipe(1);
        open(2, 3);
        growFromSecondHost();
        for (long id : List.of(1L, 3L)) {
            hosts.start(id, Hosts.config(1, GroupStart.JOIN, id));
            hosts.done(hosts.node(2, 1).membership().addLearner(Hosts.member(id)));
        }
        hosts.pause();
        List<ConfChangeSingle> changes = List.of(new ConfChangeSingle(ConfChangeType.ADD_NODE, 1),
                new ConfChangeSingle(ConfChangeType.ADD_NODE, 3),
                new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, 2));
        cluster.result(hosts.node(2, 1).changeMembership(new ConfChange.V2(
                ConfChangeTransition.AUTO, changes.subList(0, demotesFounder ? 3 : 2),
                Bytes.EMPTY)));
        hosts.awaitVote(1, 1);

        proveLoss();

        if (demotesFounder) { // Two voters cannot repair each other.
            assertThat(hosts.node(1, 1).status().stopped()).isFalse();
            assertThat(hosts.journal(1, 1).lines()).containsExactly("first");
        } else {
            assertRepaired();
        }
    }

    private void growFromSecondHost(long... joiners) throws IOException {
        hosts.begin(1, 2);
        hosts.write(2, 1, "first");
        for (long id : joiners) {
            hosts.start(id, Hosts.config(1, GroupStart.JOIN, id));
            hosts.done(hosts.node(2, 1).membership().addVoter(Hosts.member(id), Cluster.LONG));
        }
    }

    /** Host 1 has met all voters. They repair it, and it later meets a true volume. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatAllFoundersHaveBegunAgainNeverOverwritesATrueVolume(boolean restarts)
            throws IOException {
        open(2, 3);
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "true");
        hosts.pause();
        MemoryDisk volume = cluster.disk(3);
        beginAgain(1, 2, 3);
        if (restarts) {
            snapshotAndRestart();
        }
        cluster.loses = parcel -> parcel.from() == OUTSIDER && parcel.to() != 1;
        proveLoss();
        assertRepaired();

        hosts.crash(3);
        cluster.disks.put(3L, volume);
        open(3);
        hosts.startStored(3);
        cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.exportedLines(3, 1)).containsExactly("true");
        assertThat(problems(1)).contains(GroupProblem.OTHER_HISTORY);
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

    private void snapshotAndRestart() throws IOException {
        cluster.result(hosts.node(1, 1).takeSnapshot());
        hosts.pause();
        hosts.crash(1);
        hosts.open(1);
        hosts.startStored(1);
        hosts.pause();
    }

    private void assertRepaired() {
        hosts.awaitVote(1, 1);
        assertThat(hosts.node(1, 1).running().reported().repair().bindings().ownLogId())
                .isPositive();
        hosts.write(1, 1, "after the repair");
    }

    private void assertApartFrom(long trueMember) throws IOException {
        cluster.loops.runFor(Cluster.LONG);
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.exportedLines(trueMember, 1)).containsExactly("first");
        assertThat(problems(trueMember)).contains(GroupProblem.OTHER_HISTORY);
    }

    private List<String> problems(long id) {
        return hosts.node(id, 1).details().problems().stream().map(GroupProblem::kind).toList();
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
