// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.CommandForm;
import io.jangada.raftnode.protocol.internal.Stamp;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first command of a version binds its group: ADR 33. */
class AgreedVersionTest {
    private static final Path FILE = Path.of("/member/peers/1.agreed");

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void deadMemberBlocksNoVersionThatTheGroupHasUsed(boolean isOnDisk, boolean isCompacted)
            throws IOException {
        Program program = afterFirstCommand(isOnDisk, isCompacted);

        for (long id = 1; id <= 3; id++) {
            program.hosts.crash(id);
        }
        restart(program, 3, 1, 2);

        assertThat(takes(program, 1, 2)).isTrue();
        assertThat(takes(program, 2, 2)).isTrue();
        assertThat(takes(program, 2, 3)).isFalse();
        assertThat(program.hosts.host(2).lowestVersion(1)).isEqualTo(2);
        assertThat(program.cluster.result(program.node(2).whenAllKnow(2))).isTrue();
    }

    @Test
    void logTellsTheVersionToAStateThatHasFlushedByItself() throws IOException {
        Program program = inVersionTwo(true);
        DiskJournal journal = new DiskJournal(program.cluster.disk(1));
        program.hosts.stop(1, 1);
        program.hosts.host(1).start(program.config(GroupStart.NEW, 1, 2, 3), journal);
        program.hosts.pause();
        assertThat(takes(program, 1, 2)).isTrue();
        journal.flush();

        program.hosts.crash(3);
        program.restart(1, 2);

        assertThat(takes(program, 1, 2)).isTrue();
    }

    @Test
    void learnerThatNeverStartsBlocksNothing() throws IOException {
        Program program = afterFirstCommand(false, false);

        program.hosts.done(program.node(1).membership().addLearner(Hosts.member(4)));

        assertThat(takes(program, 1, 2)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leadersSnapshotBringsTheVersion(boolean isOnDisk) throws IOException {
        Program program = afterFirstCommand(isOnDisk, true);
        program.hosts.wipe(2);
        program.start(2).assertAllHave("a");

        program.hosts.crash(3);
        program.hosts.crash(2);
        program.restart(1, 2);

        assertThat(takes(program, 2, 2)).isTrue();
    }

    @Test
    void versionOutlastsARecoveryInPlace() throws IOException {
        Program program = afterFirstCommand(false, false);
        program.hosts.crash(2);
        program.hosts.crash(3);
        program.hosts.pause();
        RecoveryPlan plan = program.cluster.result(program.node(1).planRecovery());
        program.hosts.stop(1, 1);
        program.hosts.host(1).recover(plan);
        program.start(1).restart(1);

        program.hosts.done(program.node(1).membership().addLearner(Hosts.member(4)));

        assertThat(takes(program, 1, 2)).isTrue();
    }

    @Test
    void programGoesBackUntilItUsesANewerCommand() throws IOException {
        Program program = inVersionTwo(false);
        assertThat(program.cluster.result(program.node(1).whenAllKnow(2))).isTrue();
        assertThat(takes(program, 1, 1)).isTrue();
        program.takeSnapshots(1, 2, 3);

        restart(program, 1, 3);
        assertThat(takes(program, 1, 2)).isFalse();
        restart(program, 1, 1, 2);

        program.assertAllHave("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void olderProgramDoesNotStartAndKeepsItsData(boolean isCompacted) throws IOException {
        Program program = afterFirstCommand(false, isCompacted);

        assertThatThrownBy(() -> restart(program, 1, 1, 2, 3))
                .isInstanceOf(NewerVersionException.class)
                .hasMessageContaining("has version 2, but this program knows version 1");
        restart(program, 2, 1, 2, 3);

        program.assertAllHave("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyMemberWithAnOlderProgramStopsUntilItsUpgrade(boolean isCompacted) throws IOException {
        Program program = afterFirstCommand(false, isCompacted);

        program.hosts.wipe(3);
        restart(program, 1, 3);

        assertThat(program.problem(3, GroupProblem.FAILED)).contains("has version 2");
        assertThat(program.lines(3)).isEmpty();
        assertThat(takes(program, 1, 2)).isTrue();
        restart(program, 2, 3);
        program.assertAllHave("a", "a");
    }

    @Test
    void skippedCommandBindsNobody() throws IOException {
        Program program = inVersionTwo(false);
        program.cluster.result(program.node(1).propose(Bytes.utf8("fail"), 2));
        EntryId failed = program.node(1).status().last();

        program.options = group -> group.skippedEntries(Set.of(failed));
        restart(program, 1, 1, 2, 3);

        assertThat(takes(program, 1, 1)).isTrue();
    }

    @Test
    void memberWithADamagedFileLearnsTheVersionFromTheNextCommand() throws IOException {
        Program program = afterFirstCommand(false, true);
        try (DiskFile file = program.cluster.disk(1).open(FILE)) {
            file.write(ByteBuffer.wrap(new byte[]{3}), 23);
        }

        program.hosts.crash(3);
        program.restart(1, 2);

        assertThat(takes(program, 1, 2)).isFalse();
        assertThat(takes(program, 2, 2)).isTrue();
        assertThat(takes(program, 1, 2)).isTrue();
    }

    @Test
    void destroyedGroupBindsNoSuccessor() throws IOException {
        Program program = afterFirstCommand(false, true);

        program.hosts.destroy(1, 1, 2, 3);
        assertThat(program.cluster.disk(1).exists(FILE)).isFalse();
        restart(program, 1, 1, 2, 3);

        assertThat(takes(program, 1, 1)).isTrue();
    }

    @Test
    void stampsKeepTheirReservedIds() {
        assertThat(new Stamp(CommandForm.SESSIONS, 2).id()).isEqualTo(0xf74a4e4680000002L);
        assertThat(Stamp.decode(0xf74a4e477fffffffL))
                .contains(new Stamp(CommandForm.ADDED_SESSIONS, Integer.MAX_VALUE));
        assertThat(Stamp.decode(0xf74a4e4780000000L)).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftHost.builder(1, 0xf74a4e4600000001L, Path.of("/member")))
                .withMessageContaining("f74a4e4600000001 is reserved");
    }

    private static Program inVersionTwo(boolean isOnDisk) throws IOException {
        Program program = new Program(isOnDisk);
        program.options = group -> group.catchUpEntries(0);
        restart(program, 2, 1, 2, 3);
        return program;
    }

    private static Program afterFirstCommand(boolean isOnDisk, boolean isCompacted)
            throws IOException {
        Program program = inVersionTwo(isOnDisk);
        assertThat(takes(program, 1, 2)).isTrue();
        if (isCompacted) {
            program.takeSnapshots(1, 2, 3);
        }
        return program;
    }

    private static void restart(Program program, int version, long... ids) throws IOException {
        for (long id : ids) {
            program.cluster.versions.put(id, version);
        }
        program.restart(ids);
    }

    private static boolean takes(Program program, long id, int version) {
        var result = program.cluster.result(program.node(id).propose(Bytes.utf8("a"), version));
        program.hosts.pause();
        assertThat(result).isNotInstanceOf(ProposalResult.Unknown.class);
        return result instanceof ProposalResult.Applied;
    }
}
