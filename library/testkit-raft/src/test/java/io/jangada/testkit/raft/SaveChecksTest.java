// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A user's shortest test finds each mistake: it has no restart and no snapshot. */
@Tag("slow")
class SaveChecksTest {
    private final Path home;

    SaveChecksTest(@TempDir Path home) {
        this.home = home;
    }

    @ParameterizedTest
    @CsvSource({"blank, wrote nothing", "late, after DirectoryState.save had finished",
        "overwrites, must not overwrite",
        "breaks its promise, must not overwrite", "ignores an empty load, must drop all old data",
        "reads the live state, as of the time of its call",
        "keeps files, still has files that were created after"})
    void mistakeFailsTheTest(String mistake, String finding) {
        for (boolean compares : List.of(true, false)) {
            assertThatThrownBy(() -> count(mistake, cluster -> {
                if (!compares) {
                    cluster.stopComparing();
                }
            })).isInstanceOf(AssertionError.class).hasMessageContaining(finding);
        }
        count(mistake, RaftCluster::stopCheckingSaves);
    }

    @Test
    void correctStateHasItsDataAfterTheChecks() throws IOException {
        assertThat(count("none", _ -> {}).read()).isEqualTo(3);
    }

    @Test
    void memberThatHasEndedIsCheckedToo() {
        assertThatThrownBy(() -> {
            try (var cluster = start("overwrites")) {
                cluster.propose(Bytes.EMPTY);
                cluster.crash(1);
            }
        }).hasMessageContaining("must not overwrite");
    }

    private Counter count(String mistake, Consumer<RaftCluster<Long, Counter>> setUp) {
        try (var cluster = start(mistake)) {
            setUp.accept(cluster);
            for (int i = 0; i < 3; i++) {
                cluster.propose(Bytes.EMPTY);
            }
            return cluster.state(1);
        }
    }

    private RaftCluster<Long, Counter> start(String mistake) {
        return RaftCluster.start(1, 1,
                () -> new Counter(home.resolve(UUID.randomUUID().toString()), mistake),
                DirectoryStateMachine::new);
    }

    /** Overwrites the file "count", and adds one table for each command. */
    private static final class Counter implements DirectoryState<Long> {
        private final FileDisk disk = new FileDisk();
        private final Path live;
        private final String mistake;
        private final List<Path> saves = new ArrayList<>();

        Counter(Path live, String mistake) {
            this.live = live;
            this.mistake = mistake;
        }

        long read() throws IOException {
            return Long.parseLong(Files.readString(live.resolve("count")));
        }

        @Override
        public Long apply(Bytes command) throws IOException {
            if (mistake.equals("late") && Files.exists(saves.get(0))) {
                Files.writeString(saves.get(0).resolve("rest"), "late");
            }
            Files.writeString(live.resolve("count"), Long.toString(read() + 1));
            Files.writeString(live.resolve(read() + ".table"), "row");
            return read();
        }

        @Override
        public void save(Path directory) throws IOException {
            saves.add(directory);
            for (String name : mistake.equals("blank") ? List.<String>of() : disk.list(live)) {
                if (name.endsWith(".table") || mistake.equals("overwrites")) {
                    Files.createLink(directory.resolve(name), live.resolve(name));
                } else {
                    Files.copy(live.resolve(name), directory.resolve(name));
                }
            }
        }

        @Override
        public Future<?> saveAsync(Path directory) {
            FutureTask<Boolean> slowest = new FutureTask<>(() -> {
                save(directory);
                return true;
            }) {
                @Override
                public Boolean get() throws InterruptedException, ExecutionException {
                    run();
                    return super.get();
                }

                @Override
                public Boolean get(long timeout, TimeUnit unit)
                        throws InterruptedException, ExecutionException {
                    return get();
                }
            };
            if (!mistake.equals("reads the live state")) {
                slowest.run();
            }
            return slowest;
        }

        @Override
        public void load(Path directory) throws IOException {
            boolean keepsCount = mistake.equals("ignores an empty load")
                    && disk.list(directory).isEmpty();
            for (String name : disk.list(Files.createDirectories(live))) {
                if (!(name.equals("count") ? keepsCount : mistake.equals("keeps files"))) {
                    Files.delete(live.resolve(name));
                }
            }
            for (String name : disk.list(directory)) {
                disk.rename(directory.resolve(name), live.resolve(name));
            }
            if (!Files.exists(live.resolve("count"))) {
                Files.writeString(live.resolve("count"), "0");
            }
        }

        @Override
        public boolean neverChanges(Path file) {
            return !file.endsWith("count") || mistake.equals("breaks its promise");
        }
    }
}
