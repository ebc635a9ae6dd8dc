// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.testkit.raft.RaftCluster;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many clusters start and stop in one JVM, and nothing of them stays. */
@Tag("slow")
class LeftoversTest {
    private static final int CLUSTERS = Integer.getInteger("jangada.clusters", 24);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The JDK's own pools, whose idle threads stay for up to a minute. */
    private static final Pattern OF_THE_JDK = Pattern
            .compile("ForkJoinPool.*|VirtualThread-.*|CompletableFutureDelayScheduler"
                    + "|process reaper");
    /** The files that newly loaded classes may open. */
    private static final int FILES_MORE = 10;

    /** Keeps what is logged with an exception. */
    private static final class Traces extends Handler implements AutoCloseable {
        private final Logger logger = Logger.getLogger("io.jangada");
        private final List<String> thrown = new CopyOnWriteArrayList<>();

        Traces() {
            logger.addHandler(this);
        }

        @Override
        public void publish(LogRecord line) {
            if (line.getThrown() != null) {
                thrown.add(line.getMessage() + ": " + line.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {
            logger.removeHandler(this);
        }
    }

    private static Set<Thread> threads() {
        return new HashSet<>(Thread.getAllStackTraces().keySet());
    }

    private static List<String> threadsBeside(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread)).map(Thread::getName)
                .filter(name -> !OF_THE_JDK.matcher(name).matches()).sorted().toList();
    }

    private static long openFiles() {
        return ManagementFactory
                .getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getOpenFileDescriptorCount()
                        : 0;
    }

    /** Twice in a row: a look misses a thread that an ending thread starts at that moment. */
    private static boolean await(BooleanSupplier reached) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        int inARow = 0;
        while (inARow < 2 && System.nanoTime() - endNanos < 0) {
            inARow = reached.getAsBoolean() ? inARow + 1 : 0;
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        return inARow == 2;
    }

    private static void startAndStop(int members) throws Exception {
        Path folder;
        try (EtcdCluster cluster = EtcdCluster.of(members)) {
            assertThat(cluster.leader().isRunning()).isTrue();
            folder = cluster.leader().dataDirectory().getParent();
            assertThat(folder).isDirectory();
        }
        assertThat(folder).doesNotExist();
    }

    @Tag("thorough")
    @Test
    void stoppedClustersLeaveNoThreadNoFileAndNoStackTrace() throws Exception {
        Set<Thread> threads = threads();
        startAndStop(3); // What a JVM makes once is there afterwards.
        await(() -> threadsBeside(threads).isEmpty());
        threads.addAll(threads());
        long files = openFiles();
        try (Traces traces = new Traces()) {
            for (int i = 0; i < CLUSTERS; i++) {
                startAndStop(i % 8 == 0 ? 3 : 1);
            }
            await(() -> threadsBeside(threads).isEmpty() && openFiles() <= files + FILES_MORE);
            assertThat(threadsBeside(threads)).isEmpty();
            assertThat(openFiles()).isLessThanOrEqualTo(files + FILES_MORE);
            assertThat(traces.thrown).isEmpty();
        }
    }

    /** Remembers nothing. */
    private static final class Nothing implements MemoryState<Integer> {
        @Override
        public Integer apply(Bytes command) {
            return command.size();
        }

        @Override
        public Bytes save() {
            return Bytes.EMPTY;
        }

        @Override
        public void load(Bytes saved) {}
    }

    @Test
    void clustersInVirtualTimeStopWithoutAStackTrace() {
        Set<Thread> threads = threads();
        try (Traces traces = new Traces()) {
            for (int seed = 0; seed < CLUSTERS; seed++) {
                try (var cluster = RaftCluster.start(3, seed, Nothing::new,
                        MemoryStateMachine::new)) {
                    cluster.isolate(1);
                    cluster.crash(2);
                    cluster.restart(2);
                    cluster.runFor(Duration.ofMillis(100L * seed));
                    cluster.heal();
                    cluster.runFor(Duration.ofMillis(7L * seed));
                }
            }
            assertThat(traces.thrown).isEmpty();
        }
        // Netty may still be closing an earlier test's cluster, and start a thread for that at any moment.
        assertThat(await(() -> threadsBeside(threads).isEmpty()))
                .as(() -> "the end of " + threadsBeside(threads)).isTrue();
    }
}
