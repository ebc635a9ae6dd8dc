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
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The save of a {@link DirectoryState} is empty or unfinished when the call returns. */
@Tag("slow")
class LateSaveTest {
    private final Path home;

    LateSaveTest(@TempDir Path home) {
        this.home = home;
    }

    @ParameterizedTest
    @ValueSource(strings = {"no directory", "nothing", "a directory", "an empty file",
        "half a file",
        "another file"})
    void unfinishedSaveKeepsTheLogAndIsNotRetried(String atReturn) throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs a POSIX file system");
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            List<Path> directories = new ArrayList<>();
            only.state.afterSave = directory -> {
                Files.move(directory.resolve("a b"), home.resolve("unsaved"));
                directories.add(directory);
                switch (atReturn) {
                    case "no directory" -> Files.delete(directory);
                    case "a directory" -> Files.createDirectory(directory.resolve("data"));
                    case "an empty file" -> Files.createFile(directory.resolve("late"));
                    case "half a file" -> Files.writeString(directory.resolve("late"), "li");
                    case "another file" -> Files.writeString(directory.resolve("early"), "head");
                    default -> {
                    }
                }
            };
            only.delay = Duration.ofSeconds(1);
            var saved = only.node().takeSnapshot();
            group.await(() -> !directories.isEmpty());
            Files.writeString(Files.createDirectories(directories.get(0)).resolve("late"),
                    "lines");
            group.pass(60);

            assertThat(saved).isCompletedExceptionally();
            assertThat(only.problems(GroupProblem.SAVE_FAILED)).contains(
                    atReturn.equals("no directory")
                            ? "state was written after"
                            : "late was written after",
                    "saveAsync");
            assertThat(only.state.saveCount).isOne();
            assertThat(only.saves()).hasSize(1);
            only.restart();
            group.assertAllHave("a");
        }
    }

    @Test
    void saveThatGetsAFileAfterItsCommitIsNeitherSentNorLoaded() throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            Peer lagging = group.leaveBehind("a");
            Peer leader = group.leader();
            group.write("b");
            Path late = Files.writeString(leader.saves().get(0).resolve("state/late"), "rest");
            group.hub.heal();
            group.pass(11);

            assertThat(lagging.state.lines()).isEmpty();
            assertThat(leader.problems(GroupProblem.SAVE_FAILED)).contains("cannot restart");
            assertThatThrownBy(leader::restart).hasMessageContainingAll(late.toString(),
                    "move the file away");
            assertThat(leader.state.lines()).containsExactly("a", "b");

            Files.delete(late);
            leader.start();
            group.assertAllHave("a", "b");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandsGoOnDuringAnAsynchronousSaveAndAreNoPartOfIt(boolean isOnRealDisk)
            throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs a POSIX file system");
        try (var group = new DirectoryGroup(home, 1,
                isOnRealDisk ? FileDisk::new : MemoryDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            var writing = new CompletableFuture<Void>();
            List<Path> directories = new ArrayList<>();
            only.state.saved = writing;
            only.state.afterSave = directories::add;
            only.delay = Duration.ofSeconds(1);
            var saved = only.node().takeSnapshot();
            group.await(() -> !directories.isEmpty());
            group.write("b");
            Files.writeString(directories.get(0).resolve("late"), "rest");
            writing.complete(null);
            group.result(saved);

            only.state.beforeLoad = directory -> assertThat(directory.resolve("late"))
                    .hasContent("rest");
            only.restart();
            group.assertAllHave("a", "b");
        }
    }

    /** A file system such as ext4 gives the identity of a deleted file to the next new one. */
    @Test
    void asynchronousSaveMayReplaceItsLinks() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            var writing = new CompletableFuture<Void>();
            List<Path> links = new ArrayList<>();
            only.state.saved = writing;
            only.state.afterSave = directory -> {
                links.add(Files.writeString(directory.resolve("data"), "1"));
                links.add(Files.createLink(home.resolve("live"), links.get(0)));
            };
            only.delay = Duration.ofSeconds(1);
            var saved = only.node().takeSnapshot();
            group.await(() -> !links.isEmpty());
            Files.delete(links.getLast());
            Files.delete(links.get(0));
            Files.writeString(links.get(0), "converted");
            writing.complete(null);
            group.result(saved);

            only.state.beforeLoad = directory -> assertThat(directory.resolve("data"))
                    .hasContent("converted");
            only.restart();
        }
    }

    @Test
    void lateSaveBeforeTheFirstCommandHarmsNoRestart() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            List<Path> directories = new ArrayList<>();
            only.state.skipsEmptyFile = true;
            only.state.afterSave = directory -> {
                Files.createFile(directory.resolve("late"));
                directories.add(directory);
            };
            only.save();
            Files.writeString(Files.createDirectories(directories.get(0)).resolve("late"),
                    "rest");
            group.write("a");

            only.restart();
            group.assertAllHave("a");
            assertThat(only.saves()).hasSize(1);
        }
    }

    /** Release 0.5.0 has made such exports without consent. */
    @Test
    void exportOfEmptyFilesIsRestoredWithoutConsent() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            only.state.skipsEmptyFile = true;
            only.state.maySaveNothing = true;
            only.state.afterSave = directory -> Files.createFile(directory.resolve("rows"));
            only.state.beforeLoad = directory -> Files.delete(directory.resolve("rows"));
            group.write("clear");
            group.result(only.node().export(home.resolve("export")));
            only.stop();

            only.state.maySaveNothing = false;
            only.clusterId = 8;
            only.open().host().startFrom(home.resolve("export"), only.config(1).build(),
                    only.machine());
            only.restart();
            only.state.afterSave = _ -> {};
            assertThatThrownBy(only::save).as("a save without the loaded file")
                    .hasMessageContaining("wrote nothing");
            group.write("a");
            group.assertAllHave("a");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstSaveDoesNotDependOnTheSpeedOfItsThread(boolean isDoneAtReturn) throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            var writing = isDoneAtReturn
                    ? CompletableFuture.completedFuture("")
                    : new CompletableFuture<String>();
            only.state.saved = writing;
            only.state.skipsEmptyFile = true;
            only.state.afterSave = directory -> Files.createFile(directory.resolve("rows"));
            only.delay = Duration.ofSeconds(1);
            var saved = only.node().takeSnapshot();
            group.await(() -> only.state.saveCount == 1);
            writing.complete("");
            group.result(saved);

            assertThat(only.saves().get(0).resolve("state")).isEmptyDirectory();
        }
    }

    @Test
    void fileThatGrowsAfterTheCommitIsNotLoaded() throws IOException {
        assumeFalse(OS.WINDOWS.isCurrentOs(), "needs a POSIX file system");
        try (var group = new DirectoryGroup(home, 1, FileDisk::new)) {
            Peer only = group.leader();
            only.state.afterSave = directory -> Files.writeString(directory.resolve("zip"), "head");
            group.write("a");
            only.save();
            group.write("b");
            Files.writeString(only.saves().get(0).resolve("state/zip"), "head and rest");

            assertThatThrownBy(only::restart).hasMessageContaining("zip was written after");
            assertThat(only.state.lines()).containsExactly("a", "b");
        }
    }

    @Test
    void linkThatIsTouchedBeforeItsChecksumIsLogged() throws IOException {
        try (var group = new DirectoryGroup(home, 1, FileDisk::new);
                LogLines log = new LogLines()) {
            Peer only = group.leader();
            group.write("a");
            only.delay = Duration.ofSeconds(1);
            var saved = only.node().takeSnapshot();
            group.await(() -> only.state.saveCount == 1);
            Files.setLastModifiedTime(only.state.file,
                    FileTime.fromMillis(0));
            group.result(saved);

            assertThat(log.beginningWith("the timestamp of a saved file changed")).hasSize(1);
            only.restart();
            group.assertAllHave("a");
        }
    }

    @Test
    void saveIsReportedOnceItHasTakenTenMinutes() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            List<String> problems = new ArrayList<>();
            only.state.afterSave = _ -> {
                for (int seconds : List.of(590, 12)) {
                    group.pass(seconds);
                    problems.add(only.problems(GroupProblem.SAVE_FAILED));
                }
            };

            var saved = only.node().takeSnapshot();
            group.pass(1);

            assertThat(problems).hasSize(2).startsWith("").last().asString()
                    .contains("not completed after 10 minutes");
            group.result(saved);
            group.pass(2);
            assertThat(only.problems(GroupProblem.SAVE_FAILED)).isEmpty();
        }
    }

    @Test
    void asynchronousSaveThatHangsOrFailsIsReported() throws IOException {
        try (var group = new DirectoryGroup(home, 1, MemoryDisk::new)) {
            Peer only = group.leader();
            group.write("a");
            var writing = new CompletableFuture<Void>();
            only.state.saved = writing;
            only.state.afterSave = _ -> only.delay = Duration.ofMinutes(11); // The wait would block the test's one thread.
            var saved = only.node().takeSnapshot();
            group.await(() -> only.state.saveCount == 1);
            only.state.afterSave = _ -> {};
            only.delay = Duration.ZERO;
            group.pass(602);
            String whileWriting = only.problems(GroupProblem.SAVE_FAILED);
            writing.completeExceptionally(new IOException("no zip"));

            assertThat(whileWriting).contains("not completed after 10 minutes");
            assertThatThrownBy(() -> group.result(saved)).hasMessageContaining("no zip");
            assertThat(only.node().status().firstIndex()).isEqualTo(2);
        }
    }

    @Test
    void unchangedProgramWithAnEmptyStateServesAndHearsTheRemedy() throws IOException {
        try (var group = new DirectoryGroup(home, 3, FileDisk::new)) {
            group.peers.forEach(peer -> peer.state.skipsEmptyFile = true);
            Peer leader = group.leader();
            leader.save(); // Before the first command, the host knows that the state is empty.
            for (int i = 0; i <= DirectoryGroup.SNAPSHOT_COUNT; i++) {
                group.write("clear");
            }
            group.pass(60);
            assertThat(leader.problems(GroupProblem.SAVE_FAILED)).contains("maySaveNothing");
            assertThat(leader.saves()).hasSize(2);

            Peer added = group.add(GroupStart.JOIN);
            added.open().start();
            group.result(leader.node().membership().addLearner(new Member(added.id, List.of())));
            Peer wiped = group.peers.get((int) leader.id % 3);
            wiped.stop();
            Files.move(wiped.directory(), home.resolve("lost"));
            wiped.start = GroupStart.JOIN;
            wiped.restart();
            group.await(() -> wiped.node().status().votes());

            group.peers.forEach(peer -> peer.state.maySaveNothing = true);
            group.pass(15);
            assertThat(leader.node().details().problems()).isEmpty();
            assertThat(leader.node().status().firstIndex())
                    .isGreaterThan(DirectoryGroup.SNAPSHOT_COUNT);
            assertThat(leader.saves()).hasSize(1);
            leader.restart();
            group.write("a");
            group.assertAllHave("a");
        }
    }
}
