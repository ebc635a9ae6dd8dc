// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a million timers and a full log takes a snapshot and restarts from it, in a process with a heap of 512 MiB. */
@Tag("thorough")
class MillionTimersTest {
    private static final int COUNT = 1_000_000;
    private static final int PER_COMMAND = 1_000;
    private static final int COMMAND_BYTES = 100 << 10;

    /** Each command sets further timers. */
    private static final class Locks
            implements
                DirectoryState.WithContext<Bytes>,
                MemoryState.WithContext<Bytes> {
        @Override
        public Bytes apply(Bytes command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Bytes apply(Bytes command, ApplyContext context) {
            for (int i = 0; i < PER_COMMAND; i++) {
                context.schedule("lock/" + context.index() + "/" + i, Duration.ofDays(1));
            }
            return Bytes.EMPTY;
        }

        @Override
        public void onTimer(String key, ApplyContext context) {
            throw new AssertionError(key + " is early");
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void save(Path directory) {}

        @Override
        public void load(Bytes saved) {}

        @Override
        public void load(Path directory) {}

        @Override
        public boolean maySaveNothing() {
            return true;
        }

        @Override
        public boolean hasData() {
            return false;
        }

        @Override
        public boolean isComparable() {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "directory"})
    void millionTimersFit(String kind, @TempDir Path directory)
            throws IOException, InterruptedException {
        Path output = directory.resolve("output");

        Process member = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-cp",
                System.getProperty("java.class.path") + File.pathSeparator
                        + System.getProperty("jdk.module.path", ""),
                MillionTimersTest.class.getName(), kind, directory.resolve("host").toString())
                .redirectErrorStream(true).redirectOutput(output.toFile()).start();

        assertThat(member.waitFor()).as(() -> contentOf(output.toFile())).isZero();
    }

    static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[1]);
        run(directory, arguments[0], COUNT / PER_COMMAND);
        run(directory, arguments[0], 1);
        try (Stream<Path> files = Files.walk(directory.resolve("snap"))) {
            assertThat(files.mapToLong(file -> file.toFile().length()).max().orElseThrow())
                    .as("the snapshot has all timers").isGreaterThan(40L * COUNT);
        }
    }

    private static void run(Path directory, String kind, int commandCount) throws IOException {
        try (RaftHost host = RaftHost.builder(7, 1, directory)
                .listen(List.of(new HostPort("127.0.0.1", 0))).open()) {
            var node = host.start(
                    GroupConfig
                            .builder(1, GroupStart.NEW,
                                    List.of(new Member(1, host.boundAddresses())))
                            .proposalTimeout(Duration.ofMinutes(2)).build(),
                    new SessionStateMachine<>(kind.equals("memory")
                            ? new MemoryStateMachine<>(new Locks())
                            : new DirectoryStateMachine<>(new Locks()),
                            Codec.bytes(), SessionLimits.DEFAULT));
            for (int i = 0; i < commandCount; i++) {
                assertThat(node.propose(Bytes.wrap(new byte[COMMAND_BYTES])).join())
                        .isInstanceOf(ProposalResult.Applied.class);
            }
            node.takeSnapshot().join();
        }
    }
}
