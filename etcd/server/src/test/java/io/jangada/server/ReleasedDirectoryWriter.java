// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static io.jangada.server.ReleasedGroupWriter.CLUSTER_ID;
import static io.jangada.server.ReleasedGroupWriter.SESSIONS;
import static io.jangada.server.ReleasedGroupWriter.callInNewSession;
import static io.jangada.server.ReleasedGroupWriter.group;
import static io.jangada.server.ReleasedGroupWriter.open;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.server.ReleasedGroupWriter.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the files of a group with a {@link DirectoryState}: a save, an export, and a log tail with one more session.
 * {@code verification/release-data} runs this file against the jars of a release, so it may use only the API of 0.5.0.
 */
final class ReleasedDirectoryWriter {
    /** The sessions in the save and in the export. */
    static final List<String> SAVED_SESSIONS = SESSIONS.subList(0, SESSIONS.size() - 1);

    private ReleasedDirectoryWriter() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        try (RaftHost host = open(CLUSTER_ID, directory.resolve("host"))) {
            RaftNode<SessionAnswer<String>> node = host.start(group(host), machine(new Text()));
            node.read(Consistency.LINEARIZABLE).join(); // Waits for the election.
            List<String> lastCalls = new ArrayList<>();
            for (String letters : SAVED_SESSIONS) {
                lastCalls.add(callInNewSession(node, letters));
            }
            node.takeSnapshot().get();
            node.export(directory.resolve("export")).get();
            lastCalls.add(callInNewSession(node, SESSIONS.getLast()));
            Files.write(directory.resolve("last-calls"), lastCalls);
        }
    }

    static SessionStateMachine<String> machine(Text text) {
        return new SessionStateMachine<>(new DirectoryStateMachine<>(new TextFiles(text)), text,
                SessionLimits.DEFAULT);
    }

    /** Saves the text in a subdirectory, beside an empty file and an empty directory. A load needs all three. */
    private record TextFiles(Text text) implements DirectoryState<String> {
        @Override
        public String apply(Bytes command) {
            return text.apply(command);
        }

        @Override
        public void save(Path directory) throws IOException {
            Files.createDirectories(directory.resolve("nested/empty"));
            Files.createFile(directory.resolve("marker"));
            Files.write(directory.resolve("nested/text"), text.save().toByteArray());
        }

        @Override
        public void load(Path directory) throws IOException {
            boolean isSave = Files.isDirectory(directory.resolve("nested/empty"))
                    && Files.isRegularFile(directory.resolve("marker"));
            text.load(isSave
                    ? Bytes.wrap(Files.readAllBytes(directory.resolve("nested/text")))
                    : Bytes.EMPTY);
        }

        @SuppressWarnings("MissingOverride") // Releases up to 0.7.0 lack this method.
        public boolean hasData() {
            return false;
        }
    }
}
