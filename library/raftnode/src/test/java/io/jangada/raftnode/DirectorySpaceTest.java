// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.jangada.raftnode.DirectoryGroup.Peer;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk space of a {@link DirectoryState}. */
class DirectorySpaceTest {
    private final Path home;

    DirectorySpaceTest(@TempDir Path home) {
        this.home = home;
    }

    @ParameterizedTest
    @ValueSource(strings = {"transfer", "export"})
    void linksInsideASaveStayLinks(String way) throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs a POSIX file system");
        try (var group = new DirectoryGroup(home, way.equals("export") ? 1 : 3, FileDisk::new)) {
            Peer target = group.leader();
            target.state.afterSave = directory -> {
                Files.createLink(directory.resolve("m"),
                        Files.writeString(directory.resolve("b"), "once"));
                Files.createLink(directory.resolve("z"), directory.resolve("b"));
                Files.writeString(directory.resolve("n"), "between");
            };
            if (way.equals("export")) {
                group.write("a");
                group.result(target.node().export(home.resolve("export")));
                target.stop();
                target.clusterId = 8;
                Files.delete(target.state.file);
                target.open().host().startFrom(home.resolve("export"), target.config(1).build(),
                        target.machine());
            } else {
                target = group.leaveBehind("a");
                group.assertAllHave("a");
            }

            assertLinked(target.saves().get(0).resolve("state"));
            target.state.beforeLoad = directory -> {
                Files.writeString(directory.resolve("b"), "changed");
                assertThat(directory.resolve("m")).hasContent("once");
            };
            target.restart();
            group.assertAllHave("a");
        }
    }

    private static void assertLinked(Path directory) throws IOException {
        assertThat(Files.getAttribute(directory.resolve("z"), "unix:nlink")).isEqualTo(3);
        assertThat(directory.resolve("m")).hasContent("once");
        assertThat(directory.resolve("n")).hasContent("between");
    }

    @Test
    void loadGetsALinkOnlyIfNoWriteCanReachTheSave() throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs a POSIX file system");
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            Path growing = Files.writeString(home.resolve("growing"), "saved");
            only.state.afterSave = directory -> {
                Files.writeString(directory.resolve("fixed.table"), "saved");
                Files.createLink(directory.resolve("grown.table"), growing);
                Files.createLink(directory.resolve("writable"),
                        Files.writeString(directory.resolve("twin.table"), "saved"));
            };
            group.write("a");
            only.save();
            Files.writeString(growing, " and more", StandardOpenOption.APPEND);
            Path save = only.saves().get(0).resolve("state");
            List<String> linked = new ArrayList<>();
            only.state.beforeLoad = directory -> {
                for (String name : only.disk.list(directory)) {
                    assertThat(directory.resolve(name)).hasContent("saved");
                    if (Files.isSameFile(directory.resolve(name), save.resolve(name))) {
                        linked.add(name);
                    }
                }
            };

            only.restart();
            assertThat(linked).containsExactly("fixed.table", "twin.table");

            only.state.beforeLoad = directory -> Files.writeString(directory.resolve("fixed.table"),
                    "");
            assertThatThrownBy(only::restart)
                    .hasMessageContaining("fixed.table no longer has 5 bytes");
            Files.writeString(save.resolve("fixed.table"), "wrong");
            assertThatThrownBy(only::restart).hasMessageContaining("fixed.table is corrupt");
        }
    }

    @Test
    void interruptedTransferIsDeletedBeforeTheLoadNeedsItsSpace() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            Path part = Files.createDirectories(
                    only.directory().resolve("snap/0000000000000001.files/0000000000000007"));
            only.state.beforeLoad = _ -> assertThat(part).doesNotExist();

            only.restart();
        }
    }

    @Test
    void idleMemberReportsThatItCouldNotRestart() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            only.state.afterSave = directory -> Files.write(directory.resolve("large"),
                    new byte[300_000]);
            group.write("a");
            only.save();
            group.pass(100);

            leaveFree(only, 78 * 4_096 + 4_095); // The files take 75 blocks, and the four directories one each.
            group.pass(1);
            assertThat(only.problems(GroupProblem.DISK_LOW)).contains("needs 323584 bytes",
                    "to restart", "add 1 bytes");

            leaveFree(only, 79 * 4_096);
            group.pass(1);
            assertThat(only.node().details().problems()).isEmpty();
        }
    }

    @Test
    void followerNamesTheSpaceForItsSnapshot() throws IOException {
        try (var group = new DirectoryGroup(home, 3, MemoryDisk::new)) {
            group.leader().state.afterSave = directory -> Files.write(directory.resolve("large"),
                    new byte[300_000]);
            Peer lagging = group.leaveBehind("a");
            leaveFree(lagging, 500_000);
            group.hub.heal();
            group.pass(10);
            assertThat(lagging.problems(GroupProblem.DISK_LOW))
                    .containsPattern("needs 643\\d{3} bytes");

            leaveFree(lagging, 700_000);
            group.assertAllHave("a");
            assertThat(lagging.node().details().problems()).isEmpty();
        }
    }

    @Test
    void survivorGetsAPlanOnlyIfItsStateCanFinishTheRecovery() throws IOException {
        try (var group = new DirectoryGroup(home, 2, MemoryDisk::new)) {
            Peer survivor = group.leader();
            survivor.state.afterSave = directory -> Files.write(directory.resolve("large"),
                    new byte[300_000]);
            group.write("a");
            survivor.save();
            group.write("clear");
            group.peers.get((int) survivor.id % 2).stop();
            leaveFree(survivor, 500_000);
            assertThatThrownBy(() -> group.result(survivor.node().planRecovery()))
                    .hasMessageContaining("needs " + (79 * 4_096 + 300_002) + " bytes");

            leaveFree(survivor, 700_000);
            survivor.state.afterSave = _ -> {};
            survivor.state.skipsEmptyFile = true;
            assertThatThrownBy(survivor::save).hasMessageContaining("maySaveNothing");
            assertThatThrownBy(() -> group.result(survivor.node().planRecovery()))
                    .hasMessageContaining("maySaveNothing");

            survivor.state.maySaveNothing = true;
            survivor.save();
            assertThat(group.result(survivor.node().planRecovery()).missing()).hasSize(1);
        }
    }

    private static void leaveFree(Peer peer, long bytes) {
        peer.memory().capacityBytes(Integer.MAX_VALUE);
        peer.memory().capacityBytes(
                Integer.MAX_VALUE - peer.memory().freeBytes(peer.directory()) + bytes);
    }
}
