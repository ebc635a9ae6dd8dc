// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.DirectoryState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.testkit.raft.DirectoryClusterTest.Sum;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks that need a new instance of the state. */
@Tag("slow")
class GroupSavesTest {
    private final List<Names> created = new ArrayList<>();
    private final Set<Long> locks = new HashSet<>();

    /** "+NAME" adds a name. Any other command asks whether the state has that name. */
    private class Names implements DirectoryState<Boolean>, AutoCloseable {
        final Set<String> names = new TreeSet<>();
        int closeCount;

        Names() {
            created.add(this);
        }

        @Override
        public Boolean apply(Bytes command) {
            String text = command.toUtf8();
            if (text.startsWith("+")) {
                names.add(text.substring(1));
            }
            return text.startsWith("+") || names.contains(text);
        }

        @Override
        public void save(Path directory) throws IOException {
            Files.writeString(directory.resolve("names"), "names " + String.join(" ", names));
        }

        @Override
        public void load(Path directory) throws IOException {
            names.clear();
            if (Files.exists(directory.resolve("names"))) {
                names.addAll(List.of(Files.readString(directory.resolve("names")).split(" ")));
                names.remove("names");
            }
        }

        @Override
        public void close() {
            closeCount++;
        }
    }

    /** Answers from an index that neither save nor load knows. */
    private class Forgetful extends Names {
        private final Set<String> index = new HashSet<>();

        @Override
        public Boolean apply(Bytes command) {
            if (command.toUtf8().startsWith("+")) {
                index.add(command.toUtf8().substring(1));
                return super.apply(command);
            }
            return index.contains(command.toUtf8());
        }
    }

    /** Like a database, refuses a second instance of one member. */
    private final class Locking extends Forgetful {
        private final long member;

        Locking(long member) {
            if (!locks.add(member)) {
                throw new IllegalStateException("locked");
            }
            this.member = member;
        }

        @Override
        public void close() {
            locks.remove(member);
        }
    }

    private static void test(LongFunction<Names> states,
            Consumer<RaftCluster<Boolean, Names>> atEnd) {
        try (var cluster = RaftCluster.startEach(3, 1, states, DirectoryStateMachine::new)) {
            List.of("+a", "a", "+a", "a").forEach(command -> cluster.propose(Bytes.utf8(command)));
            atEnd.accept(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "stops comparing", "restarts all", "stops all",
        "crashes all"})
    void fieldThatIsNeverSavedFailsTheTest(String end) {
        Consumer<RaftCluster<Boolean, Names>> atEnd = cluster -> {
            for (long member = 1; member <= 3; member++) {
                switch (end) {
                    case "stops comparing" -> cluster.stopComparing();
                    case "stops all" -> {
                        cluster.closeStates();
                        cluster.stop(member);
                    }
                    case "crashes all" -> {
                        cluster.closeStates();
                        cluster.crash(member);
                    }
                    case "restarts all" -> {
                        cluster.crash(member);
                        cluster.restart(member);
                    }
                    default -> {
                    }
                }
            }
            cluster.runFor(Duration.ofSeconds(3));
        };

        test(_ -> new Names(), atEnd);
        assertThatThrownBy(() -> test(_ -> new Forgetful(), atEnd))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("into a new instance")
                .hasMessageContaining("returns false instead of true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fieldThatARestartHasLostFailsTheTest(boolean restartsAll) {
        assertThatThrownBy(() -> {
            try (var cluster = RaftCluster.<Boolean, Names>start(3, 1, Forgetful::new,
                    DirectoryStateMachine::new)) {
                cluster.stopComparing();
                cluster.propose(Bytes.utf8("+a"));
                cluster.runFor(Duration.ofSeconds(1));
                long leader = cluster.leader();
                for (long member : restartsAll ? List.of(1L, 2L, 3L) : List.of(leader)) {
                    cluster.await(cluster.node(member).takeSnapshot());
                    cluster.stop(member);
                    cluster.restart(member);
                    cluster.runFor(Duration.ofSeconds(3));
                }
                cluster.await(cluster.node(cluster.leader()).transferLeadership(leader));
                cluster.propose(Bytes.utf8("a"));
            }
        }).hasMessageContaining("into a new instance")
                .hasMessageContaining("returns false instead of true");
    }

    /* The members, the turns and the reference instance return three different numbers. */
    @Test
    void counterThatAllMembersHaveLostFailsTheTest() {
        assertThatThrownBy(() -> {
            try (var cluster = RaftCluster.<Long, Sum>start(3, 1, () -> new Sum() {
                private long unsaved;

                @Override
                public Long apply(Bytes command) {
                    return 100 * super.apply(command) + unsaved++;
                }
            }, DirectoryStateMachine::new)) {
                cluster.stopComparing();
                cluster.propose(Bytes.utf8("count"));
                snapshotAndStopAll(cluster);
                LongStream.rangeClosed(1, 3).forEach(cluster::restart);
                cluster.propose(Bytes.utf8("count"));
                cluster.propose(Bytes.utf8("count"));
                LongStream.rangeClosed(1, 3).forEach(cluster::stop);
                cluster.closeStates();
            }
        }).hasMessageContaining("into a new instance");
    }

    private static void snapshotAndStopAll(RaftCluster<?, ?> cluster) {
        cluster.runFor(Duration.ofSeconds(1));
        LongStream.rangeClosed(1, 3).forEach(id -> cluster.await(cluster.node(id).takeSnapshot()));
        LongStream.rangeClosed(1, 3).forEach(cluster::stop);
    }

    @Test
    void snapshotOfTheTestCountsAsASave() {
        AtomicBoolean isBroken = new AtomicBoolean(true);

        assertDoesNotThrow(() -> test(_ -> new Names() {
            @Override
            public void save(Path directory) throws IOException {
                if (isBroken.get()) {
                    throw new IOException("broken");
                }
                super.save(directory);
            }
        }, cluster -> {
            cluster.runFor(Duration.ofSeconds(1));
            isBroken.set(false);
            snapshotAndStopAll(cluster);
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void factoryMayChooseAVersionByTheMemberId(int versions) {
        test(member -> member % versions != 0 ? new Names() : new Names() {
            @Override
            public Boolean apply(Bytes command) {
                return !super.apply(command);
            }
        }, _ -> {});

        assertThat(created).hasSizeGreaterThan(3);
    }

    @Test
    void stateThatSavesOnlyWhileEmptyFailsTheTest() {
        assertThatThrownBy(() -> test(_ -> new Names() {
            @Override
            public void save(Path directory) throws IOException {
                if (!names.isEmpty()) {
                    throw new NotSerializableException("a row");
                }
                super.save(directory);
            }
        }, _ -> {})).hasMessageContaining("no save has succeeded since the first command");
    }

    @Test
    void stateThatNeedsNoClosingHasTheLastStateBeforeTheNextOneIsCreated() {
        List<Sum> counters = new ArrayList<>();
        try (var cluster = RaftCluster.<Long, Sum>start(3, 1, () -> {
            assertThat(counters.stream().skip(3)).allMatch(counter -> counter.sum == 20);
            counters.add(new Sum());
            return counters.getLast();
        }, DirectoryStateMachine::new)) {
            IntStream.range(0, 20).forEach(_ -> cluster.propose(Bytes.utf8("count")));
            cluster.runFor(Duration.ofSeconds(1));
        }

        assertThat(counters).hasSize(3 + 1 + 20).allMatch(counter -> counter.sum == 20);
    }

    @Test
    void stateThatNeverSavesFailsTheTest() {
        LongFunction<Names> throwing = _ -> new Names() {
            @Override
            public void save(Path directory) throws IOException {
                throw new IOException("not written yet");
            }
        };
        LongFunction<Names> failingLater = _ -> new Names() {
            @Override
            public Future<?> saveAsync(Path directory) {
                return CompletableFuture.failedFuture(new IOException("not written yet"));
            }
        };

        for (LongFunction<Names> states : List.of(throwing, failingLater)) {
            assertThatThrownBy(() -> test(states, _ -> {}))
                    .hasMessageContaining("no save has succeeded")
                    .hasMessageContaining("not written yet");
            test(states, RaftCluster::stopCheckingSaves);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 4", "5, 8", "9, 16", "20, 30", "31, 32", "65, 100"})
    void fieldThatIsNeverSavedFailsWhereverItIsWritten(int written, int read) {
        assertThatThrownBy(() -> {
            try (var cluster = RaftCluster.<Boolean, Names>start(3, 1, Forgetful::new,
                    DirectoryStateMachine::new)) {
                cluster.closeStates();
                for (int i = 1; i <= read; i++) {
                    cluster.propose(Bytes.utf8(i == written ? "+a" : i == read ? "a" : "b"));
                }
            }
        }).hasMessageContaining("into a new instance, the command");
    }

    @Test
    void newInstancesGetTheirOwnLocks() {
        assertThatThrownBy(() -> test(Locking::new, _ -> {}))
                .hasMessageContaining("into a new instance, the command");
        locks.clear();

        assertThatThrownBy(() -> test(Locking::new, RaftCluster::closeStates))
                .hasMessageContaining("into a new instance, the command");
        assertThat(locks).isEmpty();
    }

    @Test
    void fewInstancesStayOpenAndAllHaveTheLastState() {
        try (var cluster = RaftCluster.<Boolean, Names>start(3, 1, Names::new,
                DirectoryStateMachine::new)) {
            for (int i = 0; i < 200; i++) {
                cluster.propose(Bytes.utf8("+" + i));
            }
            cluster.runFor(Duration.ofSeconds(1));
        }

        assertThat(created).hasSize(3 + 7 + 1).allMatch(state -> state.names.size() == 200);
    }

    @Test
    void stoppedMembersKeepTheirStates() {
        Map<Long, Names> byId = new HashMap<>();

        test(member -> byId.compute(member, (_, _) -> new Names()), cluster -> {
            cluster.runFor(Duration.ofSeconds(1));
            LongStream.rangeClosed(1, 3).forEach(cluster::stop);
        });

        assertThat(List.of(byId.get(1L), byId.get(2L), byId.get(3L))).isEqualTo(created);
    }

    @Test
    void statesAreClosedOnceAndOnlyOnRequest() {
        test(_ -> new Names(), cluster -> cluster.crash(1));
        assertThat(created).hasSizeGreaterThan(3).allMatch(state -> state.closeCount == 0);
        created.clear();

        test(_ -> new Names(), cluster -> {
            cluster.closeStates();
            cluster.crash(1);
            assertThat(created).extracting(state -> state.closeCount).containsExactly(1, 0, 0);
            cluster.restart(1);
        });
        assertThat(created).hasSizeGreaterThan(4).allMatch(state -> state.closeCount == 1);
    }

    @Test
    void factoryMayKeepItsInstances() {
        List<Names> kept = List.of(new Names(), new Names(), new Names());

        test(member -> kept.get((int) member - 1),
                cluster -> cluster.runFor(Duration.ofSeconds(1)));

        assertThat(kept).allMatch(state -> state.names.equals(Set.of("a")));
    }

    @Test
    void factoryMayChangeItsVersion() {
        test(_ -> created.size() < 3 ? new Names() : new Names() {
            @Override
            public Boolean apply(Bytes command) {
                return !super.apply(command);
            }
        }, _ -> {});

        assertThat(created).hasSizeGreaterThan(3);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void filesOfASingleMemberEndWithItsLastState(boolean closes, boolean stops,
            @TempDir Path home) {
        Path file = home.resolve("live");
        try (var cluster = RaftCluster.<Boolean, Names>start(1, 1, () -> new Names() {
            @Override
            public void load(Path directory) throws IOException {
                super.load(directory);
                Files.writeString(file, names.toString());
            }

            @Override
            public Boolean apply(Bytes command) {
                Boolean result = super.apply(command);
                assertDoesNotThrow(() -> Files.writeString(file, names.toString()));
                return result;
            }
        }, DirectoryStateMachine::new)) {
            if (closes) {
                cluster.closeStates();
            }
            IntStream.range(0, 200).forEach(i -> cluster.propose(Bytes.utf8("+" + i / 199)));
            if (stops) {
                cluster.stop(1);
            }
        }

        assertThat(file).hasContent("[0, 1]");
    }
}
