// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member restarts on another directory, and answers its peers before they have its first report. Over TCP, an answer returns on the
 * peer's connection, while a report waits for the member's own.
 */
@Tag("slow")
class EarlyAnswerTest {
    private final Hosts hosts = new Hosts(3);
    private final Cluster cluster = hosts.cluster;

    EarlyAnswerTest() throws IOException {
        cluster.waivesFounders = true;
    }

    /** The late founder 3 has begun the group again with the empty directories of the other two. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void majorityOutlastsAMemberWithAnotherHistory(long leader) throws IOException {
        writeWithoutThird();
        hosts.pause(); // The disk now records that the write is committed.
        MemoryDisk volume = beginAgain(leader);

        restartWithLateReports(1, volume);

        assertThat(hosts.node(2, 1).running().group().status().failure()).isEmpty();
        assertThat(hosts.node(leader, 1).details().problems()).extracting(GroupProblem::kind)
                .containsExactly(GroupProblem.OTHER_HISTORY);
        assertThat(hosts.exportedLines(1, 1)).containsExactly("first history");
        hosts.wipe(1);
        hosts.start(1, ThreeVoters.CONFIG);
        hosts.awaitVote(1, 1);
        hosts.awaitLines(1, 1, "second history");
    }

    /** A crash has erased the record of the commit. So the member looks like a deposed leader of the second history. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void repairSetsAsideAFirstWriteThatIsNotKnownToBeCommitted(long leader) throws IOException {
        writeWithoutThird();
        MemoryDisk volume = beginAgain(leader);

        restartWithLateReports(1, volume);

        hosts.awaitVote(1, 1);
        hosts.awaitLines(1, 1, "second history");
        List<SetAside.Folder> folders = SetAside.in(cluster.disk(1), Path.of("/member/snap"))
                .list();
        assertThat(folders).hasSize(1);
        Path log = folders.getFirst().path().resolve("wal");
        MemoryDisk copy = new MemoryDisk();
        copy.createDirectories(log);
        for (String name : cluster.disk(1).list(log)) {
            copy.putBack(log.resolve(name), cluster.disk(1));
        }
        copy.rename(log, Path.of("/member/wal"));
        Hosts reader = new Hosts(0);
        reader.cluster.disks.put(1L, copy);
        reader.open(1);
        reader.start(1, ThreeVoters.CONFIG);
        assertThat(reader.exportedLines(1, 1)).containsExactly("first history");
    }

    private void writeWithoutThird() throws IOException {
        hosts.crash(3);
        hosts.start(1, ThreeVoters.CONFIG);
        hosts.start(2, ThreeVoters.CONFIG);
        hosts.write(1, 1, "first history");
    }

    /** Returns the former disk of member 1. */
    private MemoryDisk beginAgain(long leader) throws IOException {
        MemoryDisk volume = cluster.disk(1);
        hosts.crash(2);
        for (long id : List.of(1L, 2L, 3L)) {
            hosts.wipe(id);
        }
        hosts.begin(1, 1, 2, 3);
        hosts.lead(leader, 1);
        hosts.write(leader, 1, "second history");
        return volume;
    }

    /** The wrong directories of the members 1 and 3 have met. With two groups, the hosts report in pages. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void wrongDirectoryProvesNoLossOfATrueOne(int groupCount) throws IOException {
        for (long group = 1; group <= groupCount; group++) {
            hosts.begin(group, 1, 2, 3);
            hosts.write(1, group, "first");
        }
        hosts.pause();
        List<MemoryDisk> volumes = List.copyOf(cluster.disks.values());
        List.of(1L, 2L, 3L).forEach(hosts::crash);
        for (long id : List.of(1L, 3L)) {
            hosts.wipe(id);
            hosts.start(id, ThreeVoters.CONFIG);
        }
        hosts.pause();
        MemoryDisk wrong = cluster.disk(3);
        hosts.crash(3);
        for (int id = 1; id <= 3; id++) {
            reopenOn(id, volumes.get(id - 1));
            hosts.startStored(id);
        }
        hosts.awaitVote(1, 1);

        restartWithLateReports(3, wrong);

        assertThat(hosts.node(1, 1).status().votes()).isTrue();
        hosts.write(1, 1, "second");
        hosts.awaitLines(2, 1, "first", "second");
    }

    /** Only member 3 knows the run that the copy lacks. */
    @Test
    void earlyAnswerProvesALossOnceTheReportHasArrived() throws IOException {
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "first");
        hosts.pause();
        hosts.crash(2);
        MemoryDisk copy = cluster.disk(1).afterCrash();
        restartWithLateReports(1, cluster.disk(1));
        hosts.crash(3);
        restartWithLateReports(1, copy);

        restartWithLateReports(3, cluster.disk(3));

        assertThat(hosts.node(1, 1).running().reported().votingRight().hasLoss()).isTrue();
    }

    private void restartWithLateReports(long id, MemoryDisk disk) throws IOException {
        reopenOn(id, disk);
        cluster.peers(id).losesNote = _ -> true; // Replies still arrive.
        hosts.startStored(id);
        cluster.loops.runFor(Duration.ofMillis(200));
        cluster.peers(id).losesNote = _ -> false;
        cluster.loops.runFor(Cluster.LONG);
    }

    private void reopenOn(long id, MemoryDisk disk) throws IOException {
        hosts.crash(id);
        cluster.disks.put(id, disk);
        hosts.open(id);
    }
}
