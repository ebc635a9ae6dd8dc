// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.raftnode.storage.SetAside;
import io.jangada.wal.disk.MemoryDisk;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine's own database has no marker. Still, a member neither serves nor replaces the database of another run. */
@Tag("slow")
class ForeignDatabaseTest {
    private static final Path EXPORT = Path.of("/backup/export");

    private final Hosts hosts = new Hosts(3);
    private long[] members = {1};

    ForeignDatabaseTest() throws IOException {}

    /** Both runs write the same number of entries, so only the terms tell the two databases apart. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void databaseOfATrialIsRefusedBesideTheTrueLog(int voters) throws IOException {
        members = LongStream.rangeClosed(1, voters).toArray();
        wipe();
        Journal ofTrial = run("trial");
        wipe();
        Journal own = run("true");
        hosts.open(1);

        assertRefuses(ofTrial, "They come from different histories");

        assertThat(ofTrial.lines()).containsExactly("trial");
        start(own);
        hosts.awaitLines(1, 1, "true");
    }

    @Test
    void snapshotOfATrialDoesNotReplaceTheTrueDatabase() throws IOException {
        wipe();
        Journal own = run("true");
        createAnew("import");
        run("trial");
        hosts.open(1);

        assertRefuses(own, "move that state away");

        assertThat(own.lines()).containsExactly("true");
        start(new Journal().keepState());
        hosts.awaitLines(1, 1, "import", "trial");
    }

    @Test
    void snapshotOfADrillWithoutALaterEntryDoesNotReplaceTheTrueDatabase() throws IOException {
        wipe();
        hosts.start(1, config(1, NEW, 1), new Journal().keepState());
        hosts.write(1, 1, "exported");
        hosts.cluster.result(hosts.node(1, 1).export(EXPORT));
        hosts.write(1, 1, "later");
        Journal own = hosts.journal(1, 1);
        Hosts drill = new Hosts(0);
        drill.cluster.hostOptions = _ -> RaftHost.builder(8, 1, Path.of("/member"));
        drill.open(1);
        drill.cluster.disk(1).putBack(EXPORT, hosts.cluster.disk(1));
        drill.host(1).startFrom(EXPORT, config(1, NEW, 1), new Journal().keepState());
        drill.crash(1);
        drill.open(1);

        assertThatIOException().isThrownBy(() -> drill.start(1, config(1, NEW, 1), own))
                .withMessageContaining("belongs to another history");

        assertThat(own.lines()).containsExactly("exported", "later");
    }

    @Test
    void databaseBesideALeadersSnapshotStaysUntilARepairHasCopiedIt() throws IOException {
        members = new long[]{1, 2, 3};
        Journal ofTrial = run("trial");
        Journal own = catchUpBySnapshot();

        startWithoutPeers(ofTrial);

        assertThat(ofTrial.lines()).containsExactly("trial");
        assertThat(hosts.node(1, 1).status().votes()).isFalse();
        hosts.cluster.hub.heal();
        hosts.awaitVote(1, 1);
        assertThat(ofTrial.lines()).isEqualTo(own.lines());
        assertThat(setAside()).singleElement().satisfies(folder -> assertThat(
                hosts.cluster.disk(1).list(folder.path().resolve("snap")))
                .anyMatch(name -> name.endsWith(".snap")));
    }

    @Test
    void rightDatabaseEndsTheWaitBesideALeadersSnapshot() throws IOException {
        members = new long[]{1, 2, 3};
        Journal ofTrial = run("trial");
        Journal own = catchUpBySnapshot();
        startWithoutPeers(ofTrial);

        startWithoutPeers(own);
        hosts.cluster.hub.heal();

        hosts.awaitVote(1, 1);
        assertThat(setAside()).isEmpty();
    }

    @Test
    void crashAtAnyStepOfALeadersSnapshotCostsNoOtherDatabase() throws IOException {
        members = new long[]{1, 2, 3};
        int copyCount = 0;
        boolean hasCrashed = true;
        for (int step = 1; hasCrashed; step++) {
            wipe();
            Journal ofTrial = run("trial");
            fallBehind();
            MemoryDisk disk = hosts.cluster.disk(1);
            disk.crashAt(disk.operations() + step);
            hosts.cluster.hub.heal();
            hosts.pause();
            hasCrashed = disk.isCrashed();

            try {
                startWithoutPeers(ofTrial);
            } catch (IOException refused) {
                assertThat(refused).hasMessageContaining("different histories");
            }

            hosts.cluster.hub.heal();
            if (!ofTrial.lines().equals(List.of("trial"))) {
                assertThat(copiedLines()).as("step %d", step).containsExactly("trial");
                copyCount++;
            }
        }
        assertThat(copyCount).isPositive();
    }

    @Test
    void recoveryReplacesOnlyTheSurvivorsOwnDatabase() throws IOException {
        members = new long[]{1, 2, 3};
        Journal ofTrial = run("trial");
        Journal own = catchUpBySnapshot();
        List<String> lines = own.lines();
        hosts.crash(2);
        hosts.crash(3);
        hosts.pause();
        RecoveryPlan plan = hosts.cluster.result(hosts.node(1, 1).planRecovery());
        hosts.stop(1, 1);
        hosts.host(1).recover(plan);

        assertRefuses(ofTrial, "belongs to another history");

        assertThat(ofTrial.lines()).containsExactly("trial");
        start(own);
        hosts.awaitVote(1, 1);
        assertThat(own.lines()).isEqualTo(lines);
        assertThat(setAside()).isEmpty();
    }

    @Test
    void initialStateDoesNotReplaceADatabaseWithCommands() throws IOException {
        wipe();
        Journal own = run("true");
        createAnew("import");

        assertRefuses(own, "move that state away");

        assertThat(own.lines()).containsExactly("true");
    }

    @Test
    void initialStateOfAnEarlierCreationIsNeitherServedNorReplaced() throws IOException {
        createAnew("first import");
        Journal database = run();
        createAnew("second import");

        assertRefuses(database, "the initial state of another creation");
        assertRefuses(database, "move the state machine's storage away");

        assertThat(database.lines()).containsExactly("first import");
        start(new Journal().keepState());
        hosts.write(1, 1, "later");
        hosts.awaitLines(1, 1, "second import", "later");
    }

    @Test
    void founderWithTheInitialStateOfAnEarlierCreationIsRepaired() throws IOException {
        members = new long[]{1, 2, 3};
        createAnew("first import");
        Journal database = run();
        createAnew("second import");
        for (long id : members) {
            hosts.start(id, config(1, NEW, members),
                    id == 1 ? database : new Journal().keepState());
        }

        hosts.awaitVote(1, 1);

        assertThat(database.lines()).containsExactly("second import");
        assertThat(setAside()).hasSize(1);
    }

    @Test
    void restartBeforeTheFirstEntryRestoresNothing() throws IOException {
        members = new long[]{1, 2, 3};
        createAnew("import");
        Journal database = new Journal().keepState();
        start(database);

        startWithoutPeers(database);

        assertThat(database.lines()).containsExactly("import");
        assertThat(database.restoreCount()).isEqualTo(1);
    }

    @Test
    void crashAtAnyStepOfACreationNeedsNoOperator() throws IOException {
        boolean hasCrashed = true;
        for (int step = 1; hasCrashed; step++) {
            wipe();
            Journal database = new Journal().keepState();
            MemoryDisk disk = hosts.cluster.disk(1);
            disk.crashAt(disk.operations() + step);
            try {
                create(1, "import");
                start(database);
            } catch (IOException crashed) {
                assertThat(disk.isCrashed()).as("%s", crashed).isTrue();
            }
            hasCrashed = disk.isCrashed();
            hosts.crash(1);
            hosts.open(1);

            create(1, "import");
            start(database);

            hosts.write(1, 1, "later");
            assertThat(database.lines()).as("step %d", step).containsExactly("import", "later");
        }
    }

    /* A host that still runs would remember the others' earlier directories. */
    private void wipe() throws IOException {
        LongStream.rangeClosed(1, 3).forEach(hosts::crash);
        for (long id : members) {
            hosts.wipe(id);
        }
    }

    private void createAnew(String line) throws IOException {
        wipe();
        for (long id : members) {
            create(id, line);
        }
    }

    private void create(long id, String line) throws IOException {
        hosts.host(id).create(config(1, NEW, members), 0, out -> {
            var state = new DataOutputStream(out);
            state.writeInt(1);
            state.writeUTF(line);
        });
    }

    /** Starts the group with new databases, writes the lines, stops the hosts, and returns the first member's database. */
    private Journal run(String... lines) throws IOException {
        for (long id : members) {
            hosts.start(id, config(1, NEW, members), new Journal().keepState());
        }
        for (String line : lines) {
            hosts.write(1, 1, line);
        }
        hosts.pause();
        for (long id : members) {
            hosts.cluster.result(hosts.host(id).closeAsync());
        }
        return hosts.journal(1, 1);
    }

    /** Starts the group anew, lets the first member fall behind and restore the leader's snapshot, and returns its database. */
    private Journal catchUpBySnapshot() throws IOException {
        fallBehind();
        hosts.cluster.hub.heal();
        hosts.pause();
        assertThat(hosts.journal(1, 1).restoreCount()).isEqualTo(1);
        return hosts.journal(1, 1);
    }

    private void fallBehind() throws IOException {
        wipe();
        for (long id : members) {
            hosts.start(id, config(1, NEW, members), new Journal().keepState());
        }
        hosts.write(1, 1, "true");
        hosts.lead(2, 1);
        hosts.cluster.hub.isolate(1);
        hosts.pause();
        for (int line = 0; line < 12; line++) {
            hosts.write(2, 1, "missed");
        }
    }

    private void startWithoutPeers(Journal database) throws IOException {
        hosts.crash(1);
        hosts.open(1);
        hosts.cluster.hub.isolate(1);
        start(database);
        hosts.pause();
    }

    private List<SetAside.Folder> setAside() throws IOException {
        return SetAside.in(hosts.cluster.disk(1), Path.of("/member/snap")).list();
    }

    /** Reads the only folder as the manual says: a host opens a copy of it, and joins with an empty state machine. */
    private List<String> copiedLines() throws IOException {
        assertThat(setAside()).extracting(SetAside.Folder::reason).containsExactly("replaced");
        Path folder = setAside().getFirst().path();
        Hosts reader = new Hosts(1);
        reader.crash(1);
        reader.cluster.hostOptions = _ -> RaftHost.builder(7, 1, folder);
        MemoryDisk disk = hosts.cluster.disk(1);
        for (String name : disk.list(folder.resolve("snap"))) {
            reader.cluster.disk(1).putBack(folder.resolve("snap").resolve(name), disk);
        }
        reader.open(1);
        reader.start(1, config(1, GroupStart.JOIN, members), new Journal().keepState());
        return reader.journal(1, 1).lines();
    }

    private void start(Journal database) throws IOException {
        hosts.start(1, config(1, NEW, members), database);
    }

    private void assertRefuses(Journal database, String reason) {
        assertThatIOException().isThrownBy(() -> start(database)).withMessageContaining(reason);
    }
}
