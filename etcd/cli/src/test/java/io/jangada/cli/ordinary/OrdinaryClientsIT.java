// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.Program;
import io.jangada.cli.differential.Counterpart;
import io.jangada.cli.ordinary.Workloads.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No ordinary client is worse off than with etcd. Without properties this is a short run. The campaign {@code round-trips} sets
 * {@code jangada.seed}, {@code jangada.runs} and {@code jangada.etcd}; {@code jangada.workloads} selects names by a regular expression.
 */
@Tag("thorough")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OrdinaryClientsIT {
    private static final boolean IS_CAMPAIGN = Integer.getInteger("jangada.runs") != null;
    private static final int SLOW_FSYNC_STEPS = Links.ROUND_TRIP_STEPS;
    /** Races decide which requests share an fsync or a read index, so one slower run proves nothing. An error fails at once. */
    private static final int ATTEMPT_COUNT_MAX = 3;

    private final DistantCluster jangada = new DistantCluster();
    private final DistantCluster etcd = new DistantCluster();
    private boolean hasRangeStream;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Counterpart counterpart = Counterpart.find().orElseGet(() -> Assumptions
                .abort("needs etcd 3.4 or 3.7 on the PATH (Debian: etcd-server), or -Djangada.etcd=PROGRAM"));
        Assumptions.assumeTrue(DistantCluster.canDelayFsyncs(),
                "needs python3, and seccomp's user notifications");
        System.out.println(
                "round trips beside etcd " + counterpart.version() + "; the logs are in " + folder);
        hasRangeStream = !counterpart.version().equals("3.4");
        etcd.start(counterpart.program(), folder.resolve("etcd"));
        jangada.start(Path.of(Program.path()).resolveSibling("etcd"), folder.resolve("jangada"));
        run(etcd, Workloads::fill, 0, 0);
        run(jangada, Workloads::fill, 0, 0);
    }

    @AfterAll
    void stop() {
        jangada.close();
        etcd.close();
    }

    /** Checks the instrument: a put travels to the leader and on to a follower, and waits for one fsync. */
    @ParameterizedTest
    @ValueSource(ints = {0, SLOW_FSYNC_STEPS})
    void onePutCountsAsTwoRoundTripsAndAnFsync(int fsyncSteps) throws Exception {
        for (DistantCluster cluster : List.of(jangada, etcd)) {
            List<Double> counts = new ArrayList<>();
            for (int attempt = 0; attempt < ATTEMPT_COUNT_MAX; attempt++) {
                counts.add(run(cluster, Workloads::onePut, 0, fsyncSteps).roundTrips());
            }
            assertThat(Collections.min(counts))
                    .isEqualTo(2 + (double) fsyncSteps / Links.ROUND_TRIP_STEPS);
        }
    }

    @ParameterizedTest(name = "[{index}] {0}, seed {2}, fsync of {3} steps")
    @MethodSource("trials")
    void clientsAreNoWorseOffThanWithEtcd(String name, Workload workload, long seed, int fsyncSteps)
            throws Exception {
        long ownSeed = seed ^ name.hashCode(); // Otherwise all workloads would choose the same member.
        List<String> attempts = new ArrayList<>();
        while (attempts.size() < ATTEMPT_COUNT_MAX) {
            Result theirs = run(etcd, workload, ownSeed, fsyncSteps);
            Result ours = run(jangada, workload, ownSeed, fsyncSteps);
            attempts.add("Jangada " + ours + ", etcd " + theirs);
            System.out.printf("%s, seed %d, fsync of %d steps: %s%n", name, seed, fsyncSteps,
                    attempts.getLast());
            // etcd 3.4 fails writes when it stops, which must not hide the same fault here.
            assertThat(ours.errors()).as("%s", attempts).isEmpty();
            if (!ours.isSlowerThan(theirs)) {
                return;
            }
        }
        throw new AssertionError("Jangada needs too many round trips: " + attempts);
    }

    List<Arguments> trials() {
        List<Arguments> trials = new ArrayList<>();
        long firstSeed = Long.getLong("jangada.seed", 1);
        for (long seed = firstSeed; seed < firstSeed
                + Integer.getInteger("jangada.runs", 1); seed++) {
            for (var named : workloads().entrySet()) {
                if (IS_CAMPAIGN) {
                    trials.add(Arguments.of(named.getKey(), named.getValue(), seed, 0));
                }
                trials.add(Arguments.of(named.getKey(), named.getValue(), seed, SLOW_FSYNC_STEPS));
            }
        }
        return trials;
    }

    private Map<String, Workload> workloads() {
        Map<String, Workload> all = new LinkedHashMap<>();
        all.put("api-server", Workloads::apiServer);
        all.put("behind-one-proxy", Workloads::behindOneProxy);
        all.put("batches", Workloads::batches);
        all.put("medium-values", Workloads::mediumValues);
        all.put("large-values", Workloads::largeValues);
        all.put("watch-callbacks", Workloads::watchCallbacks);
        if (hasRangeStream) {
            all.put("stream-callbacks", Workloads::streamCallbacks);
        }
        all.put("slow-readers", Workloads::slowReaders);
        all.put("fan-out", Workloads::fanOut);
        all.put("restart-of-followers", Workloads::restartOfFollowers);
        all.put("restart-of-leader", Workloads::restartOfLeader);
        all.keySet().removeIf(name -> !name.matches(System.getProperty("jangada.workloads", ".*")));
        return all;
    }

    private static Result run(DistantCluster cluster, Workload workload, long seed, int fsyncSteps)
            throws IOException, InterruptedException {
        try (var trial = new Trial(cluster, seed, fsyncSteps)) {
            workload.run(trial);
            return trial.result();
        }
    }
}
