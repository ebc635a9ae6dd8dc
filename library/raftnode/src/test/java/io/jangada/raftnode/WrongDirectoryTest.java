// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some of {@link ThreeVoters} start before their volumes are mounted. */
@Tag("slow")
class WrongDirectoryTest {
    private final ThreeVoters voters = new ThreeVoters();
    private final Hosts hosts = voters.hosts;
    private final Cluster cluster = hosts.cluster;

    WrongDirectoryTest() throws IOException {
        cluster.waivesFounders = true;
    }

    /** The empty directories meet each other, and one of them then meets the other's true directory. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trueDirectoryVotesAfterAStartOnAnEmptyOne(boolean bothReturn) throws IOException {
        hosts.crash(3);
        MemoryDisk third = cluster.disk(3);
        MemoryDisk first = voters.restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        voters.start(3);
        cluster.loops.runFor(Cluster.LONG);
        assertThat(hosts.node(1, 1).status().votes()).isFalse();

        try (LogLines log = new LogLines()) {
            voters.restartOn(1, first);
            if (bothReturn) {
                voters.restartOn(3, third);
            }
            hosts.awaitVote(1, 1);
            hosts.awaitVote(3, 1);
            assertThat(log.beginningWith("member has lost data")).isEmpty();
        }
        hosts.write(1, 1, "second");
        hosts.awaitLines(3, 1, "first", "second");
    }

    /** The hosts record their losses while the group is still opening. They may also restart on the empty directories. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void slowStateMachinesServeAfterALateMount(int wrongStarts) throws IOException {
        Map<Long, MemoryDisk> volumes = new TreeMap<>(
                Map.of(1L, cluster.disk(1), 3L, cluster.disk(3)));
        volumes.keySet().forEach(hosts::crash);
        cluster.disks.keySet().removeAll(volumes.keySet());
        hosts.pause();
        for (int start = 0; start < wrongStarts; start++) {
            startSlowly(1);
            startSlowly(3);
            hosts.pause();
            volumes.keySet().forEach(hosts::crash);
        }

        cluster.disks.putAll(volumes);
        startSlowly(1);
        startSlowly(3);

        hosts.awaitVote(1, 1);
        hosts.awaitVote(3, 1);
        hosts.write(1, 1, "second");
        hosts.awaitLines(3, 1, "first", "second");
    }

    private void startSlowly(long id) throws IOException {
        Journal state = new Journal();
        state.whenRecovering(() -> cluster.loops.runFor(Duration.ofMillis(300)));
        hosts.open(id);
        hosts.start(id, ThreeVoters.CONFIG, state);
    }

    /** Member 3 is away during the repair, and still names the lost run. It must record the new one, or it would miss the next loss. */
    @Test
    void directoryThatHasVotedIsNotProvisionalAfterItsRestart() throws IOException {
        voters.addLearner(4);
        hosts.crash(4);
        voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        hosts.crash(1);
        hosts.open(1);
        hosts.open(4);
        hosts.startStored(4);
        hosts.startStored(1);
        hosts.pause();

        assertThat(hosts.node(1, 1).running().reported().votingRight().hasAnswerOf(4)).isTrue();
    }

    /** The leader still hears the true process of member 3, so the stray one cannot record its loss for some seconds. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void strayMemberTakesNothingFromTheTrueLeader(boolean needsSnapshot) throws IOException {
        Hosts other = new Hosts(0);
        other.cluster.waivesFounders = true;
        other.open(3); // In this order, it draws other runs than the true hosts.
        other.open(1);
        other.start(1, ThreeVoters.CONFIG);
        other.start(3, ThreeVoters.CONFIG);
        other.write(1, 1, "wrong");
        while (other.node(3, 1).status().term() < hosts.node(2, 1).status().term()) {
            other.lead(other.node(1, 1).status().isLeader() ? 3 : 1, 1);
        }
        other.pause();
        assertThat(other.node(3, 1).status().last()).isEqualTo(hosts.node(2, 1).status().last());
        MemoryDisk stray = other.cluster.disk(3).afterCrash();
        if (needsSnapshot) {
            cluster.loses = parcel -> parcel.to() == 3 && parcel.message().isPresent();
            voters.writeMany();
        }

        voters.restartOn(3, stray);
        cluster.loses = _ -> false;
        hosts.write(2, 1, "true");
        hosts.pause();
        hosts.pause();

        assertThat(hosts.journal(3, 1).lines()).containsExactly("wrong");
        assertThat(hosts.node(3, 1).running().group().status().failure())
                .containsInstanceOf(LeftBehindException.class);
    }

    /** All have started on empty directories, so each side has recorded a run that the other lacks. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void disputedMajorityWaitsAndWarns(boolean isLastVolumeLost) throws IOException {
        Map<Long, MemoryDisk> volumes = new TreeMap<>(cluster.disks);
        volumes.keySet().forEach(hosts::crash);
        cluster.disks.clear();
        for (long id : volumes.keySet()) {
            voters.start(id);
        }
        hosts.pause();
        volumes.keySet().forEach(hosts::crash);

        try (LogLines log = new LogLines()) {
            voters.restartOn(1, requireNonNull(volumes.get(1L)));
            voters.start(2);
            voters.start(3);
            cluster.loops.runFor(Duration.ofSeconds(45));

            assertThat(volumes.keySet()).noneMatch(id -> hosts.node(id, 1).status().votes());
            assertThat(log.beginningWith("this member or its peer runs on the wrong")).hasSize(4);
        }
        voters.restartOn(2, requireNonNull(volumes.get(2L)));
        voters.restartOn(3, isLastVolumeLost ? new MemoryDisk() : requireNonNull(volumes.get(3L)));
        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "first");
    }

    @Test
    void memberNamesTheStoppedPeerThatItWaitsFor() throws IOException {
        List.of(2L, 3L).forEach(hosts::crash);
        MemoryDisk volume = voters.restartOn(1, new MemoryDisk());
        voters.restartOn(3, new MemoryDisk());
        hosts.pause();
        voters.restartOn(1, volume);
        cluster.loops.runFor(Duration.ofSeconds(10));
        hosts.crash(3);
        voters.start(2);

        cluster.loops.runFor(Duration.ofSeconds(30));

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.node(1, 1).details().problems().getLast().explanation())
                .contains("peer 3", "restart this host");
        voters.restartOn(1, cluster.disk(1));
        hosts.write(1, 1, "second");
        hosts.awaitLines(1, 1, "first", "second");
    }

    /** Member 4 has never met member 1, so it accepts the stray directory, and hears of its loss. */
    @Test
    void newLeaderRepairsNoMemberOfAnotherHistory() throws IOException {
        hosts.crash(1);
        voters.addLearner(4);
        hosts.done(hosts.node(2, 1).membership().move(3, Hosts.member(4), Cluster.LONG));
        hosts.lead(4, 1);
        cluster.loses = parcel -> parcel.from() % 2 != parcel.to() % 2;
        voters.restartOn(3, new MemoryDisk());
        voters.restartOn(1, new MemoryDisk());
        hosts.write(1, 1, "wrong");
        hosts.crash(3);

        cluster.loses = _ -> false;
        cluster.loops.runFor(Cluster.LONG);

        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        assertThat(hosts.exportedLines(1, 1)).containsExactly("wrong");
        assertThat(hosts.node(4, 1).status().confState().voters()).contains(1L);
        assertThat(hosts.node(2, 1).details().problems()).extracting(GroupProblem::kind)
                .contains(GroupProblem.OTHER_HISTORY);
    }

    @Test
    void replacedDiskIsRepairedAlthoughANewMemberAnswersFirst() throws IOException {
        MemoryDisk old = voters.restartOn(1, new MemoryDisk());
        hosts.awaitVote(1, 1);
        voters.addLearner(4);
        hosts.crash(1);
        hosts.pause();
        cluster.loses = parcel -> parcel.from() == 1;
        voters.restartOn(1, old);
        hosts.pause();
        cluster.loses = parcel -> parcel.from() == 1 && parcel.to() != 4;
        cluster.await(
                () -> hosts.node(1, 1).running().reported().votingRight().hasLoss(),
                "the proof");

        cluster.loses = _ -> false;

        hosts.awaitVote(1, 1);
    }

    /** Both histories have the same term, so the leader's log would continue the wrong one. */
    @Test
    void repairKeepsNoEntryOfAGroupThatEmptyDirectoriesHaveBegun() throws IOException {
        hosts.crash(2);
        hosts.crash(3);
        MemoryDisk first = voters.restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        voters.start(3);
        hosts.write(1, 1, "wrong");
        voters.start(2);
        hosts.pause();

        cluster.loses = parcel -> parcel.from() != 2 && parcel.to() != 2; // Member 3 must tell by itself.
        voters.restartOn(1, first);

        hosts.awaitVote(1, 1);
        for (int start = 0; start < 2; start++) {
            hosts.lead(2, 1);
            hosts.pause();
            assertThat(hosts.node(3, 1).running().group().status().failure())
                    .containsInstanceOf(LeftBehindException.class);
            voters.restartOn(3, cluster.disk(3));
        }
        cluster.loses = _ -> false;
        hosts.destroy(1, 3);
        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 1, 2, 3));
        hosts.awaitVote(3, 1);
        hosts.awaitLines(3, 1, "first");
    }

    /** Member 3 hears a true member over a one-way link, and restarts before that member can prove its loss. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void strayMemberStopsVotingAlthoughItHasHeardTheWitnessBefore(boolean writesFirst)
            throws IOException {
        List.of(2L, 3L).forEach(hosts::crash);
        voters.restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        cluster.loses = parcel -> parcel.to() == 2;
        if (writesFirst) {
            voters.start(3);
            hosts.write(1, 1, "wrong");
            voters.start(2);
        } else {
            voters.start(2);
            voters.start(3);
        }
        hosts.pause();
        hosts.crash(2);
        voters.restartOn(1, cluster.disk(1));
        voters.restartOn(3, cluster.disk(3));
        hosts.write(1, 1, "wrong again");

        cluster.loses = _ -> false;
        voters.start(2);
        hosts.pause();

        assertThat(hosts.node(3, 1).running().reported().votingRight().hasLoss()).isTrue();
        assertThat(hosts.exportedLines(3, 1)).contains("wrong again").doesNotContain("first");
        assertThat(hosts.exportedLines(2, 1)).containsExactly("first");
    }

    @Test
    void learnerRevealsAStrayLog() throws IOException {
        voters.addLearner(4);
        List.of(2L, 3L, 4L).forEach(hosts::crash);
        voters.restartOn(1, new MemoryDisk());
        cluster.disks.remove(3L);
        voters.start(3);
        hosts.write(1, 1, "wrong");

        hosts.open(4);
        hosts.startStored(4);
        hosts.pause();

        assertThat(hosts.node(3, 1).status().votes()).isFalse();
        assertThat(hosts.node(3, 1).details().problems()).extracting(GroupProblem::kind)
                .contains(GroupProblem.OTHER_HISTORY);
    }

    @Test
    void membersVoteOnceTheirStatesAreBack() throws IOException {
        Map<Long, Journal> states = new TreeMap<>();
        for (long id : List.of(1L, 3L)) {
            Journal state = new Journal().keepState();
            states.put(id, state);
            hosts.stop(id, 1);
            hosts.start(id, ThreeVoters.CONFIG, state);
            hosts.awaitVote(id, 1);
        }
        voters.writeMany();
        hosts.pause();
        for (long id : states.keySet()) {
            hosts.stop(id, 1);
        }
        for (long id : states.keySet()) {
            hosts.start(id, ThreeVoters.CONFIG, new Journal().keepState());
        }
        hosts.pause();
        assertThat(hosts.node(1, 1).status().votes()).isFalse();

        for (Map.Entry<Long, Journal> state : states.entrySet()) {
            hosts.crash(state.getKey());
            hosts.open(state.getKey());
            hosts.start(state.getKey(), ThreeVoters.CONFIG, state.getValue());
        }

        hosts.write(1, 1, "again");
    }

    /** Each restart has raised the term of the empty directories. */
    @Test
    void recoveryPrefersNoSecondHistory() throws IOException {
        List.of(2L, 3L).forEach(hosts::crash);
        voters.restartOn(1, new MemoryDisk());
        voters.restartOn(3, new MemoryDisk());
        for (int start = 0; start < 4; start++) {
            voters.restartOn(1, cluster.disk(1));
            voters.restartOn(3, cluster.disk(3));
            hosts.pause();
        }
        voters.start(2);
        hosts.pause();
        assertThat(hosts.node(1, 1).status().last())
                .isGreaterThan(hosts.node(2, 1).status().last());

        for (long id : List.of(1L, 2L, 3L)) {
            assertThatThrownBy(() -> cluster.result(hosts.node(id, 1).planRecovery()))
                    .hasMessageContainingAll("two diverged histories",
                            "the log of member 2 ends at");
        }

        hosts.stop(1, 1);
        hosts.stop(3, 1);
        RecoveryPlan plan = cluster.result(hosts.node(2, 1).planRecovery());
        hosts.stop(2, 1);
        hosts.host(2).recover(plan);
        hosts.startStored(2);
        hosts.write(2, 1, "second");
        hosts.awaitLines(2, 1, "first", "second");
    }

    /** Each of the two disputes the other's run, so neither has a proven loss. */
    @Test
    void recoveryPrefersNoLogThatLacksCommittedEntries() throws IOException {
        voters.writeMany();
        hosts.pause();
        List.of(2L, 3L).forEach(hosts::crash);
        MemoryDisk volume = voters.restartOn(1, new MemoryDisk());
        voters.restartOn(3, new MemoryDisk());
        for (int start = 0; start < 4; start++) {
            voters.restartOn(1, cluster.disk(1));
            voters.restartOn(3, cluster.disk(3));
            hosts.pause();
        }
        voters.restartOn(1, volume);
        hosts.pause();

        for (long id : List.of(1L, 3L)) {
            assertThatThrownBy(() -> cluster.result(hosts.node(id, 1).planRecovery()))
                    .hasMessageContaining("two diverged histories");
        }

        hosts.stop(3, 1);
        RecoveryPlan plan = cluster.result(hosts.node(1, 1).planRecovery());
        hosts.stop(1, 1);
        hosts.host(1).recover(plan);
        hosts.startStored(1);
        hosts.wipe(3);
        hosts.start(3, Hosts.config(1, GroupStart.JOIN, 3));
        hosts.pause();
        hosts.done(hosts.node(1, 1).membership().addVoter(Hosts.member(3), Cluster.LONG));
        assertThat(hosts.journal(3, 1).lines()).hasSize(31);
    }

    @Test
    void longerSecondHistoryGetsNoPlanWhileTheHostsDisputeTheirRuns() throws IOException {
        List.of(2L, 3L).forEach(hosts::crash);
        MemoryDisk volume = voters.restartOn(1, new MemoryDisk());
        voters.restartOn(3, new MemoryDisk());
        for (int i = 0; i < 8; i++) {
            hosts.write(3, 1, "wrong");
        }
        voters.restartOn(3, cluster.disk(3));
        voters.restartOn(1, cluster.disk(1));
        hosts.pause();
        voters.restartOn(1, volume);
        hosts.pause();

        assertThatThrownBy(() -> cluster.result(hosts.node(3, 1).planRecovery()))
                .hasMessageContaining("two diverged histories");
    }

    @Test
    void recoveryPlanNamesTheSurvivorsOwnLoss() throws IOException {
        MemoryDisk copy = cluster.disk(1).afterCrash();
        voters.writeMany();
        hosts.pause();
        hosts.crash(3);
        voters.restartOn(1, copy);
        hosts.pause();
        hosts.crash(2);

        assertThat(cluster.result(hosts.node(1, 1).planRecovery()).missing()).containsExactly(1L,
                2L, 3L);
    }

    /** The late founder 3 meets only the empty directories, so the true one counts as lost. */
    @Test
    void trueMemberThatWasLeftBehindGetsAPlanAfterItsRestart() throws IOException {
        Hosts late = new Hosts(3);
        late.cluster.waivesFounders = true;
        late.crash(3);
        late.start(1, ThreeVoters.CONFIG);
        late.start(2, ThreeVoters.CONFIG);
        late.write(1, 1, "true");
        late.pause();
        MemoryDisk volume = late.cluster.disk(1);
        late.crash(2);
        late.wipe(1);
        late.wipe(2);
        late.wipe(3);
        late.begin(1, 1, 2, 3);
        late.lead(3, 1);
        late.crash(1);
        late.cluster.disks.put(1L, volume);
        late.open(1);
        late.startStored(1);
        late.pause();
        assertThat(late.node(1, 1).running().group().status().failure())
                .containsInstanceOf(LeftBehindException.class);

        List.of(1L, 2L, 3L).forEach(late::crash);
        late.open(1);
        late.startStored(1);
        RecoveryPlan plan = late.cluster.result(late.node(1, 1).planRecovery());
        late.stop(1, 1);
        late.host(1).recover(plan);
        late.startStored(1);
        late.awaitLines(1, 1, "true");
    }

    @Test
    void recoveryPlanCountsMembersWithoutTheirDataAsMissing() throws IOException {
        hosts.crash(3);
        voters.restartOn(1, new MemoryDisk());
        voters.restartOn(3, new MemoryDisk());
        hosts.pause();

        assertThat(cluster.result(hosts.node(2, 1).planRecovery()).missing()).containsExactly(1L,
                3L);
    }
}
