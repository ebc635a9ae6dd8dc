// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.repair.GroupRepair;
import io.jangada.raftnode.repair.MemberRecord;
import io.jangada.raftnode.repair.OlderRecords;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.SlotFile;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No late event undoes the repair of one of {@link ThreeVoters}. */
@Tag("slow")
class ReplacedMemberTest {
    private static final Path BINDINGS = HostFile.BINDINGS.in(Path.of("/member/wal"));

    private final ThreeVoters voters = new ThreeVoters();
    private final Hosts hosts = voters.hosts;
    private final Cluster cluster = hosts.cluster;

    /** Where a member has the binding of its peer from. */
    enum Source {
        LOG, FILE, LEADERS_SNAPSHOT
    }

    ReplacedMemberTest() throws IOException {}

    /** Member 3 never hears the replacement, so it still accepts the runs of the old disk. */
    @ParameterizedTest
    @EnumSource
    void oldDiskElectsNobodyWithAPeerThatKnowsOnlyTheBinding(Source source) throws IOException {
        cluster.loses = parcel -> parcel.from() == 1 && parcel.to() == 3;
        MemoryDisk old = voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        if (source != Source.LOG) {
            voters.writeMany();
        }
        if (source == Source.LEADERS_SNAPSHOT) {
            voters.restartOn(3, new MemoryDisk());
            hosts.awaitVote(3, 1);
        }
        hosts.crash(3);
        if (source == Source.LOG) {
            cluster.disk(3).delete(BINDINGS);
        }
        hosts.write(2, 1, "kept");
        hosts.crash(2);

        voters.restartOn(1, old);
        cluster.loses = _ -> false;
        voters.start(3);
        cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.node(3, 1).status().leader()).isZero();
        voters.start(2);
        hosts.awaitVote(1, 1);
        assertThat(hosts.journal(1, 1).lines()).contains("kept");
    }

    /** The new directory has got no data, but its demotion has outdated the old one. recovery.md names this cost. */
    @Test
    void oldDiskNeedsARepairAfterADemotionAlone() throws IOException {
        cluster.loses = parcel -> parcel.to() == 1 && parcel.message().isPresent();
        MemoryDisk old = voters.restartOn(1, new MemoryDisk());
        cluster.await(() -> bindingOf(1).logId() > 0, "the demotion");
        long demotion = bindingOf(1).logId();
        assertThat(hosts.journal(1, 1).lines()).isEmpty();

        voters.restartOn(1, old);
        cluster.loses = _ -> false;

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isGreaterThan(demotion);
    }

    @Test
    void oldDiskThatReturnsInPlaceOfItsReplacementOutdatesIt() throws IOException {
        MemoryDisk away = voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        for (int change = 0; change < 2; change++) {
            long before = bindingOf(1).logId();

            away = voters.restartOn(1, away);

            hosts.awaitVote(1, 1);
            assertThat(bindingOf(1).logId()).isGreaterThan(before);
        }
        hosts.awaitLines(1, 1, "first");
    }

    @Test
    void heartbeatForAnotherProcessCommitsNothing() {
        cluster.hub.isolate(2);
        CompletableFuture<ProposalResult<Integer>> alone = hosts.node(2, 1)
                .propose(Journal.line("alone"));
        cluster.loops.runFor(Duration.ofMillis(10));
        EntryId last = hosts.node(2, 1).status().last();

        assertThat(hosts.node(2, 1).running().gate()
                .receive(new Message.Heartbeat(3, 2, last.term() + 1, last.index(), 0))).isTrue();

        assertThat(cluster.result(alone)).isInstanceOf(ProposalResult.Unknown.class);
        assertThat(hosts.journal(2, 1).lines()).containsExactly("first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberLogsTheEndOfItsRepairOnlyAsAVoter(boolean restartsAsLearner) throws IOException {
        String end = "member has caught up and votes again";
        try (LogLines log = new LogLines()) {
            voters.restartOn(1, new MemoryDisk());
            cluster.await(() -> hosts.node(1, 1).running().reported().votingRight().votes(),
                    "the end of the loss");
            assertThat(hosts.node(2, 1).status().confState().learners()).containsExactly(1L);
            assertThat(log.beginningWith(end)).isEmpty();
            if (restartsAsLearner) {
                voters.restartOn(1, cluster.disk(1));
            }

            hosts.awaitVote(1, 1);
            hosts.write(1, 1, "second");
            voters.restartOn(1, cluster.disk(1));
            hosts.awaitVote(1, 1);

            assertThat(log.beginningWith(end)).hasSize(1);
        }
    }

    /** So a directory looks that release 0.5.0 has repaired after a rollback. */
    @Test
    void logThatHasPassedItsBindingWithoutARecordNeedsNoRepair() throws IOException {
        voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        voters.writeMany();
        hosts.pause();
        hosts.crash(3);
        hosts.crash(1);
        cluster.disk(1).delete(BINDINGS);

        voters.start(1);

        hosts.awaitVote(1, 1);
        hosts.write(2, 1, "with its acknowledgement");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void olderCopyThatKnowsARunOfALostDirectoryIsRepaired(boolean isOfLastRun) throws IOException {
        MemoryDisk copy = cluster.disk(3).afterCrash();
        if (!isOfLastRun) {
            voters.restartOn(3, cluster.disk(3));
        }
        voters.restartOn(1, cluster.disk(1));
        hosts.awaitVote(1, 1);
        voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        voters.restartOn(1, cluster.disk(1));
        hosts.awaitVote(1, 1);

        voters.restartOn(3, copy);

        hosts.awaitVote(3, 1);
    }

    /** The third disk cannot tell whether the first one came before it or after it. recovery.md names this cost. */
    @Test
    void absentPeerThatKnowsTheFirstOfThreeDisksCausesOneMoreRepair() throws IOException {
        voters.addLearner(4);
        hosts.crash(4);
        for (int loss = 0; loss < 2; loss++) {
            voters.restartOn(1, new MemoryDisk());
            hosts.awaitVote(1, 1);
        }
        voters.restartOn(1, cluster.disk(1));
        hosts.awaitVote(1, 1);

        try (LogLines log = new LogLines()) {
            hosts.open(4);
            hosts.startStored(4);
            hosts.pause();
            hosts.awaitVote(1, 1);
            voters.restartOn(1, cluster.disk(1));
            hosts.awaitVote(1, 1);

            assertThat(log.beginningWith("member has lost data")).hasSize(1);
        }
        hosts.awaitLines(1, 1, "first");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logWithoutItsMemberRecordIsRepaired(boolean meetsNewMember) throws IOException {
        hosts.crash(1);
        if (meetsNewMember) {
            voters.addLearner(4);
        }
        cluster.disk(1).delete(HostFile.MEMBER.in(Path.of("/member/wal")));
        cluster.loses = parcel -> parcel.to() == 1 && parcel.from() != 4;
        voters.start(1);
        hosts.pause();

        cluster.loses = _ -> false;

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isPositive();
    }

    @Test
    void memberThatIsWipedDuringItsRepairBecomesAVoter() throws IOException {
        voters.restartOn(1, new MemoryDisk());
        cluster.await(() -> hosts.node(2, 1).status().confState().learners().contains(1L),
                "a learner");

        voters.restartOn(1, new MemoryDisk());

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isPositive();
        hosts.crash(3);
        hosts.write(2, 1, "with its acknowledgement");
    }

    @Test
    void lossOfADestroyedGroupSurvivesACrashRightAfterItsJoin() throws IOException {
        hosts.destroy(1, 1);
        hosts.start(1, Hosts.config(1, GroupStart.JOIN, 1));

        voters.restartOn(1, cluster.disk(1).afterCrash());

        assertThat(GroupInternals.of(hosts.node(1, 1)).facts(MemberProblem.LostData.class))
                .hasSize(1);
    }

    /** The demotion of release 0.5.0 does not record that the member was a voter. Only the member's disk does. */
    @Test
    void memberThatAnEarlierReleaseHasDemotedBecomesAVoter() throws IOException {
        proposeChange(ConfChangeType.ADD_LEARNER_NODE, Bytes.EMPTY);
        hosts.crash(1);
        try (SlotFile file = SlotFile.open(cluster.disk(1),
                BINDINGS.resolveSibling(HostFile.MEMBER.suffix()),
                MemberRecord.VERSION, MemberRecord.SLOT_BYTES)) {
            file.write(OlderRecords.withLossOfAVoter(file.content().orElseThrow(), 1));
        }

        voters.start(1);

        hosts.awaitVote(1, 1);
        assertThat(bindingOf(1).logId()).isPositive();
    }

    /** Release 0.5.0 applies the second repair on member 3, and leaves the file with the first binding as it is. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void peerThatHasMissedTheClearingCountsTheMember(boolean hasManyGroups) throws IOException {
        if (hasManyGroups) {
            hosts.begin(2, 1, 2, 3);
        }
        wipeFirstHost(hasManyGroups);
        MemoryDisk beforeRollback = cluster.disk(3).afterCrash();
        endOlderRepairOfFirstMember();
        voters.writeMany();
        hosts.pause();
        hosts.crash(3);
        cluster.disk(3).putBack(BINDINGS, beforeRollback);

        hosts.open(3);
        hosts.startStored(3);
        hosts.pause();
        assertThat(hosts.node(3, 1).running().reported().repair().bindings().of(1).logId())
                .isPositive();
        hosts.lead(3, 1);
        hosts.crash(2);
        hosts.write(3, 1, "with its acknowledgement");

        voters.restartOn(1, cluster.disk(1));
        hosts.write(3, 1, "after its restart");
    }

    /** Leaves what a repair by release 0.5.0 leaves: an entry that clears the binding, and a member whose log has no ID. */
    private void endOlderRepairOfFirstMember() {
        proposeChange(ConfChangeType.UPDATE_NODE,
                new FieldWriter().bytes(Bytes.utf8("jangada-rejoin:")).int64(77).toBytes());
        assertThat(bindingOf(1).isCleared()).isTrue();
        GroupRepair repair = hosts.node(1, 1).running().reported().repair();
        repair.bindings().claim(bindingOf(1));
        repair.saveBindings();
    }

    private void proposeChange(ConfChangeType type, Bytes context) {
        CompletableFuture<MembershipResult> result = new CompletableFuture<>();
        hosts.lead(2, 1).running().proposals().proposeAsLeader(new ConfChange.V2(
                ConfChangeTransition.AUTO, List.of(new ConfChangeSingle(type, 1)), context),
                result);
        cluster.result(result);
        hosts.pause();
    }

    private void wipeFirstHost(boolean hasManyGroups) throws IOException {
        voters.restartOn(1, new MemoryDisk());
        if (hasManyGroups) {
            hosts.start(1, Hosts.config(2, GroupStart.NEW, 1, 2, 3));
        }
        hosts.awaitVote(1, 1);
    }

    @Test
    void memberThatItsLeaderIgnoresReportsAProblem() {
        cluster.loses = parcel -> parcel.from() == 1 && parcel.message().isPresent();
        hosts.lead(3, 1);
        try (LogLines log = new LogLines()) {
            hosts.write(3, 1, "second");
            hosts.pause();
            assertThat(hosts.node(1, 1).details().problems()).isEmpty();

            cluster.loops.runFor(Cluster.LONG);

            assertThat(hosts.node(1, 1).details().problems()).extracting(GroupProblem::kind)
                    .containsExactly(GroupProblem.NO_PROGRESS);
            assertThat(log.beginningWith("the member hears its leader 3")).hasSize(1);
        }
        cluster.loses = _ -> false;
        hosts.pause();
        assertThat(hosts.node(1, 1).details().problems()).isEmpty();
    }

    @Test
    void slowMemberIsPromotedUnderSteadyWrites() throws IOException {
        cluster.stalls.forcesTake(1, Duration.ofMillis(50));
        voters.restartOn(1, new MemoryDisk());

        for (int i = 0; i < 1_000 && !hosts.node(1, 1).status().votes(); i++) {
            hosts.write(2, 1, "steady");
            cluster.loops.runFor(Duration.ofMillis(20));
        }

        assertThat(hosts.node(1, 1).status().votes()).isTrue();
        assertThat(hosts.node(2, 1).status().confState().voters()).contains(1L);
    }

    /** The server promotes each learner that its store lists as a voter, so its call overlaps the repair. */
    @Test
    void callThatARepairOvertakesPromotesNothing() throws IOException {
        voters.restartOn(1, new MemoryDisk());
        RaftNode<Integer> leader = hosts.node(2, 1);
        cluster.await(() -> leader.status().confState().learners().contains(1L), "a learner");
        cluster.await(() -> hosts.node(1, 1).running().reported().votingRight().votes(),
                "the end of the loss");
        cluster.stalls.forcesTake(3, Duration.ofMillis(10));
        long lastIndex = leader.status().last().index();
        cluster.await(() -> leader.status().last().index() > lastIndex, "the repair's promotion");

        hosts.done(leader.membership().promote(1));

        assertThat(leader.status().confState().voters()).contains(1L);
        assertThat(leader.running().group().status().membership().index())
                .isEqualTo(bindingOf(1).at().index());
    }

    @Test
    void adviceAboutDamagedBindingsKeepsTheData() throws IOException {
        voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        hosts.crash(1);
        cluster.disk(1).zeroSector(BINDINGS, 0);
        cluster.disk(1).zeroSector(BINDINGS, 4_096);
        assertThatIOException().isThrownBy(() -> hosts.open(1))
                .withMessageContainingAll(HostFile.BINDINGS.suffix(), "move the file away");

        cluster.disk(1).delete(BINDINGS);
        voters.start(1);

        hosts.awaitVote(1, 1);
        hosts.crash(3);
        hosts.write(2, 1, "second");
        hosts.awaitLines(1, 1, "first", "second");
    }

    private Binding bindingOf(long member) {
        return hosts.node(2, 1).running().reported().repair().bindings().of(member);
    }
}
