// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine throws, hangs, or differs between the members. */
class FaultyMachineTest {
    private static final Path FILE = Path.of("/backup");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneRestartGetsPastACallAndItsRepetitions(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk).withSessions(SessionLimits.DEFAULT).start(1, 2, 3);
        Session<Integer> session = program.open(1);
        EntryId failed = fail(program, session);

        program.options = group -> group.skippedEntries(Set.of(failed));
        program.restart(1, 2, 3);
        program.call(session, 1, "c");
        program.assertAllHave("a", "b", "c");

        program.hosts.pause();
        program.options = group -> group;
        program.restart(1, 2, 3);
        program.assertAllHave("a", "b", "c");
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void failedGroupIsExportedWithoutTheHalfAppliedCommand(boolean isOnDisk, boolean hasSnapshot)
            throws IOException {
        Program program = new Program(isOnDisk).withSessions(SessionLimits.DEFAULT).start(1, 2, 3);
        Session<Integer> session = program.open(1);
        if (hasSnapshot) {
            program.cluster.result(program.node(1).takeSnapshot());
        }
        EntryId failed = fail(program, session);

        GroupExport export = program.cluster.result(program.node(1).export(FILE));

        assertThat(export.last().index()).isEqualTo(failed.index() + 2);
        program.options = group -> group.skippedEntries(Set.of(failed));
        program.cluster.disks.put(4L, new MemoryDisk());
        RaftHost.builder(8, 1, Path.of("/new")).disk(program.cluster.disk(1))
                .loops(program.cluster.loops).wal(WalConfig.DEFAULT.withSegmentBytes(1 << 16))
                .network(new LoopbackHub().join(1, Runnable::run)).open()
                .startFrom(FILE, program.config(GroupStart.NEW, 1), program.machine(4));
        assertThat(program.lines(4)).containsExactly("a", "b");
    }

    /** Proposes one batch with a bad call in its middle, and checks that the member names exactly that entry. */
    private static EntryId fail(Program program, Session<Integer> session) {
        SessionCall<Integer> bad = session.call(Bytes.utf8("fail"));
        EntryId last = program.node(1).status().last();
        Stream.of(session.call(Bytes.utf8("a")), bad, session.call(Bytes.utf8("b")), bad)
                .map(SessionCall::propose).toList().forEach(program.cluster::result);
        program.hosts.pause();
        assertThat(program.problem(1, GroupProblem.FAILED))
                .contains("index=" + (last.index() + 2) + " term=" + last.term() + ":", "as asked");
        return new EntryId(last.term(), last.index() + 2);
    }

    @Test
    void hungLeaderIsReportedAndHandsOver() throws IOException {
        Cluster cluster = Cluster.of(3);
        long hung = cluster.awaitLeader();
        List<String> seen = new ArrayList<>();
        cluster.journal(hung).whenNextApplied(() -> {
            cluster.loops.runFor(Duration.ofSeconds(25));
            cluster.node(hung).details().problems().forEach(problem -> seen.add(problem.kind()));
            seen.add("hung=" + cluster.running(hung).host().status().hung() + " leads="
                    + cluster.node(hung).status().isLeader());
        });

        try (LogLines log = new LogLines()) {
            cluster.propose(hung, "a");
            cluster.loops.runFor(Duration.ofSeconds(2));

            assertThat(seen).containsExactly(GroupProblem.APPLY_HANGS, "hung=1 leads=false");
            assertThat(log.beginningWith("the state machine hangs")).singleElement().asString()
                    .contains("stack trace of the hung state machine call, on thread");
            assertThat(cluster.node(hung).details().problems()).isEmpty();
        }
    }

    @Test
    void leaderFindsADifferenceAfterItsSnapshotUntilTheMemberIsRepaired() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        program.write(1, Bytes.utf8("a"));
        program.assertAllHave("a");
        program.lines(3).add("only here");

        try (LogLines log = new LogLines()) {
            program.cluster.result(program.node(1).takeSnapshot());
            program.hosts.pause();
            assertThat(log.beginningWith("members differ in their states")).singleElement()
                    .asString().endsWith("members=3");
        }
        assertThat(program.problem(1, GroupProblem.MEMBERS_DIFFER)).contains("members 3 differ");
        assertThat(program.hosts.host(1).status().differing()).isOne();

        program.hosts.wipe(3);
        assertThat(compare(program).missing()).containsExactly(3L);
        program.problem(1, GroupProblem.MEMBERS_DIFFER);
        program.start(3).hosts.pause();
        assertThat(compare(program).differing()).isEmpty();
        assertThat(program.node(1).details().problems()).isEmpty();
    }

    @Test
    void comparisonEndsTheBatchOfAMemberThatLags() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        program.cluster.stalls.stallApplies(3, true);
        EntryId first = program.write(1, Bytes.utf8("a"));
        var comparison = program.node(1).compareMembers(Cluster.LONG);
        program.write(1, Bytes.utf8("b"));
        program.hosts.pause();
        program.cluster.stalls.stallApplies(3, false);

        StateComparison found = program.cluster.result(comparison);

        assertThat(found.index()).isEqualTo(first.index());
        assertThat(found.checksums()).containsOnlyKeys(1L, 2L, 3L);
        assertThat(found.differing()).isEmpty();
    }

    @Test
    void otherVersionsAreNotComparedAndAStopEndsTheCall() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        program.cluster.versions.put(3L, 2);
        program.restart(3);
        assertThat(compare(program).missing()).containsExactly(3L);

        var open = program.node(1).compareMembers(Cluster.LONG);
        program.hosts.stop(1, 1);
        assertThat(open).isCompletedExceptionally();
    }

    @Test
    void comparisonsAtOneIndexShareTheirChecksums() throws IOException {
        Program program = new Program(false).start(1, 2, 3);
        program.cluster.stalls.stallApplies(3, true);
        var both = Stream.of(1L, 2L).map(id -> program.node(id).compareMembers(Cluster.LONG))
                .toList();
        program.hosts.pause();

        program.cluster.stalls.stallApplies(3, false);

        assertThat(both).map(program.cluster::result).flatMap(StateComparison::missing).isEmpty();
    }

    private static StateComparison compare(Program program) {
        return program.cluster.result(program.node(1).compareMembers(Hosts.WHILE));
    }
}
