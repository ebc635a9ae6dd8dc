// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskError;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The saves of a {@link DirectoryState} over the life of a group. */
class DirectoryStateTest {
    private final Path home;

    DirectoryStateTest(@TempDir Path home) {
        this.home = home;
    }

    @Test
    void filesThatAreAheadOfTheLastSaveGetNoCommandTwice() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.restart();
            group.assertAllHave("a");
            only.save();
            group.write("b");
            only.restart();
            Files.writeString(only.state.file, "overwritten after the load");
            only.restart();
            group.assertAllHave("a", "b");
            assertThat(only.saves()).hasSize(1);
        }
    }

    @Test
    void aCommandBeforeTheFsyncOfASaveIsNotPartOfIt() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.delay = Duration.ofSeconds(1);
            var saved = only.node().takeSnapshot();
            group.await(() -> only.state.saveCount == 1);
            group.write("b");
            assertThat(saved).isNotDone();
            group.result(saved);
            only.restart();
            group.assertAllHave("a", "b");
        }
    }

    @Test
    void aLaggingMemberGetsTheLastSaveWithItsSessions() throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            Peer leader = group.leader();
            var opened = (SessionOpening.Opened<Integer>) group.result(Session.open(leader.node()));
            var call = new SessionCommand.Call(opened.session().id(), 1, 1, 0, Bytes.utf8("a"));
            group.result(leader.node().running().sessions().proposeAsItIs(call));
            Peer lagging = group.leaveBehind("b");
            group.write("c");
            group.assertAllHave("a", "b", "c");
            lagging.restart();

            var again = (ProposalResult.Applied<?>) group
                    .result(lagging.node().running().sessions().proposeAsItIs(call));

            assertThat(again.result()).isEqualTo(new SessionAnswer.Answered<>(1));
            group.assertAllHave("a", "b", "c");
            assertThat(leader.state.saveCount).isOne();
            assertThat(DataFiles.in(lagging.disk, lagging.directory().resolve("snap")))
                    .as("streams")
                    .isEmpty();
            leader.save();
            assertThat(leader.saves()).hasSize(1);
        }
    }

    @Test
    void aMemberWithoutHardLinksGetsAStream() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer lagging = group.leaveBehind("a");
            Set<Path> created = new HashSet<>();
            lagging.memory().faults((call,
                    path) -> call == DiskCall.CREATE && created.add(path) && path.endsWith("link")
                            ? Optional.of(new DiskFault(DiskError.EPERM, DiskFault.Done.NOTHING))
                            : Optional.empty());

            group.assertAllHave("a");

            Path streams = lagging.directory().resolve("snap");
            assertThat(created).map(Path::getParent).contains(streams);
            assertThat(DataFiles.in(lagging.disk, streams)).as("streams beside the save").isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExportBeginsANewGroup(boolean hasFailed) throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            Set<EntryId> skipped = new HashSet<>();
            if (hasFailed) {
                group.result(group.propose("fail"));
                skipped.add(only.node().status().last());
            }
            group.result(only.node().export(home.resolve("export")));
            assertThat(only.saves()).hasSize(1);
            only.stop();
            only.clusterId = 8;
            Files.delete(only.state.file);

            only.open().host().startFrom(home.resolve("export"),
                    only.config(1).skippedEntries(skipped).build(), only.machine());

            only.restart();
            group.write("b");
            group.assertAllHave("a", "b");
        }
    }

    @Test
    void aSurvivorRecoversInPlace() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer survivor = group.leader();
            group.write("a");
            survivor.save();
            group.write("b");
            group.peers.stream().filter(peer -> peer != survivor).forEach(Peer::stop);
            group.peers.retainAll(List.of(survivor));
            group.pass(10);
            RecoveryPlan plan = group.result(survivor.node().planRecovery());
            group.result(survivor.host().stop(1));

            survivor.host().recover(plan);

            survivor.start();
            group.write("c");
            group.assertAllHave("a", "b", "c");
        }
    }

    @Test
    void existingFilesBecomeTheFirstStateOfAGroup() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            new LineFile(Files.writeString(home.resolve("old"), "a\n")).link(home.resolve("first"));
            LineFile state = new LineFile(home.resolve("new"));

            only.host().create(only.config(2).build(), 0,
                    DirectoryStateMachine.firstState(home.resolve("first")));

            var machine = new DirectoryStateMachine<>(state);
            group.result(
                    only.host().start(only.config(2).build(), machine).propose(Bytes.utf8("b")));
            assertThatThrownBy(() -> only.host().start(only.config(3).build(), machine))
                    .hasMessageContaining("a separate instance for each group");
            assertThat(state.lines()).containsExactly("a", "b");
        }
    }

    @Test
    void applyKnowsTheSameEntryOnEachMemberAndInAReplay() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            Peer leader = group.leader();
            group.write("a");
            EntryId entry = leader.node().status().last();
            group.assertAllHave("a");
            leader.restart();
            group.assertAllHave("a");

            assertThat(group.peers).flatMap(peer -> peer.state.entries).containsOnly(entry)
                    .hasSize(4);
        }
    }

    @Test
    void aDestroyedGroupBeginsEmpty() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.save();
            group.result(only.host().stop(1));
            only.host().destroy(1);
            assertThat(only.directory().resolve("snap").toFile().list()).singleElement().asString()
                    .endsWith(".marker");
            Files.delete(only.state.file);
            only.start();
            group.write("b");
            group.assertAllHave("b");
        }
    }

    @Test
    void aRepeatedDestructionOutlastsAPowerLoss() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.save();
            group.result(only.host().stop(1));
            // The first attempt has ended before it could sync the directory.
            only.disk.delete(Path.of(only.saves().get(0) + ".manifest"));

            only.host().destroy(1);

            Files.delete(only.state.file);
            only.crashAndStart(Tear.LOSE_ALL);
            group.write("b");
            group.assertAllHave("b");
        }
    }

    @Test
    void aSaveWithoutItsLogIsKept() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            only.save();
            List<Path> saves = only.saves();
            only.stop();
            only.loseLog();

            assertThat(only.open().host().create(only.config(1).build(), 0)).isFalse();

            assertThat(only.saves()).isEqualTo(saves);
        }
    }

    @Test
    void onlyComparableStatesAreComparedAndAtExactlyOneEntry() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            group.write("a");
            assertThat(group.result(group.leader().node().compareMembers(Cluster.LONG)).missing())
                    .hasSize(3);
            for (Peer peer : group.peers) {
                peer.state.isComparable = true;
                peer.restart();
                group.assertAllHave("a");
            }
            Peer slow = group.peers.get((int) group.leader().id % 3);
            slow.delay = Duration.ofSeconds(1);
            var _ = slow.node().takeSnapshot();
            group.write("b");
            var comparison = group.leader().node().compareMembers(Cluster.LONG);
            group.write("c");
            assertThat(group.result(comparison).checksums()).hasSize(3);
            assertThat(comparison.join().differing()).isEmpty();
            group.assertAllHave("a", "b", "c");

            slow.state.apply(Bytes.utf8("only here"));
            assertThat(group.result(slow.node().compareMembers(Cluster.LONG)).differing())
                    .containsExactly(slow.id);
        }
    }
}
