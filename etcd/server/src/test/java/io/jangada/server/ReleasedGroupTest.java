// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static io.jangada.server.ReleasedDirectoryWriter.SAVED_SESSIONS;
import static io.jangada.server.ReleasedGroupWriter.CLUSTER_ID;
import static io.jangada.server.ReleasedGroupWriter.SESSIONS;
import static io.jangada.server.ReleasedGroupWriter.group;
import static io.jangada.server.ReleasedGroupWriter.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.sessions.SessionCommand;
import io.jangada.server.ReleasedGroupWriter.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The library opens the files that {@link ReleasedGroupWriter} and {@link ReleasedDirectoryWriter} have written with each release. */
class ReleasedGroupTest {

    static List<ReleasedData> releasesWithExports() throws IOException {
        return ReleasedData.all().stream().filter(release -> release.version() >= 3).toList();
    }

    static List<ReleasedData> releasesWithDirectoryStates() throws IOException {
        return ReleasedData.since("0.5.0");
    }

    @ParameterizedTest
    @MethodSource("io.jangada.server.ReleasedData#all")
    void groupRestartsFromItsSnapshotAndLog(ReleasedData release, @TempDir Path directory)
            throws IOException {
        release.extract(directory, "library");
        Text text = new Text();

        try (RaftHost host = open(CLUSTER_ID, directory.resolve("library/host"))) {
            assertHasStateAndSessions(host.start(group(host), text.machine()),
                    directory.resolve("library"), SESSIONS);
        }

        assertThat(text.loaded()).as("the snapshot").startsWith(SESSIONS.get(0))
                .doesNotContain(SESSIONS.getLast());
    }

    @ParameterizedTest
    @MethodSource("releasesWithExports")
    void newClusterStartsFromTheExport(ReleasedData release, @TempDir Path directory)
            throws IOException {
        release.extract(directory, "library");

        try (RaftHost host = open(CLUSTER_ID + 1, directory.resolve("new"))) {
            assertHasStateAndSessions(host.startFrom(directory.resolve("library/export"),
                    group(host), new Text().machine()), directory.resolve("library"), SESSIONS);
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithDirectoryStates")
    void directoryStateRestartsFromItsSaveAndLog(ReleasedData release, @TempDir Path directory)
            throws IOException {
        release.extract(directory, "directory-state");
        Path written = directory.resolve("directory-state");
        Text text = new Text();

        try (RaftHost host = open(CLUSTER_ID, written.resolve("host"))) {
            assertHasStateAndSessions(
                    host.start(group(host), ReleasedDirectoryWriter.machine(text)), written,
                    SESSIONS);
        }

        assertThat(text.loaded()).as("the save").isEqualTo(String.join("", SAVED_SESSIONS));
    }

    @ParameterizedTest
    @MethodSource("releasesWithDirectoryStates")
    void directoryStateStartsFromTheExport(ReleasedData release, @TempDir Path directory)
            throws IOException {
        release.extract(directory, "directory-state");
        Path written = directory.resolve("directory-state");

        try (RaftHost host = open(CLUSTER_ID + 1, directory.resolve("new"))) {
            assertHasStateAndSessions(host.startFrom(written.resolve("export"), group(host),
                    ReleasedDirectoryWriter.machine(new Text())), written, SAVED_SESSIONS);
        }
    }

    /* Retries the last call of each session, which must return the stored result. The retries carry the time 0, so that the sessions do
     * not expire as the archive ages. */
    private static void assertHasStateAndSessions(RaftNode<SessionAnswer<String>> node,
            Path written, List<String> sessions) throws IOException {
        node.read(Consistency.LINEARIZABLE).join(); // Waits for the election.
        List<String> lastCalls = Files.readAllLines(written.resolve("last-calls"));
        for (int i = 0; i < sessions.size(); i++) {
            String[] words = lastCalls.get(i).split(" ", 2);
            long session = Long.parseLong(words[0]);
            long number = Long.parseLong(words[1]);
            var retry = new SessionCommand.Call(session, number, number, 0, Bytes.utf8("retry"));
            assertReturns(GroupInternals.sessions(node).propose(retry.encode(), 1),
                    String.join("", sessions.subList(0, i + 1)));
        }
        assertReturns(node.propose(Bytes.utf8("!")), String.join("", sessions) + "!");
    }

    private static void assertReturns(CompletableFuture<ProposalResult<SessionAnswer<String>>> call,
            String text) {
        assertThat(call.join()).isInstanceOfSatisfying(
                ProposalResult.Applied.class,
                applied -> assertThat(applied.result())
                        .isEqualTo(new SessionAnswer.Answered<>(text)));
    }
}
