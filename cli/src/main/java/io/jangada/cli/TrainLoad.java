// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import io.jangada.cli.bench.Bench;
import io.jangada.cli.bench.Keys;
import io.jangada.cli.bench.Operation;
import io.jangada.cli.bench.Pace;
import io.jangada.cli.bench.Workload;
import io.jangada.cli.client.EtcdClient;
import java.io.IOException;
import java.util.List;

/**
 * The load under which the JVM records its profiles: every frequent request, from many clients and from one.
 *
 * <p>The load must last until the JVM has optimized the methods of each request. In a later run, the JVM optimizes these methods after
 * some thousand calls. But a recorded method that was not optimized waits for 50,000 calls (HotSpot 25: CompilationPolicy::common,
 * Tier2ProfileDelayFactor). And if a request takes a branch that the profile lacks, the JVM compiles the method again.
 */
final class TrainLoad {
    /** Ends the load on a slow machine. */
    private static final int ROUNDS_MAX = 5;
    private static final int KEY_COUNT = 200;
    private static final int VALUE_BYTES = 256;
    private static final int READ_PERCENT = 90;
    private static final int WATCHER_COUNT = 20;
    private static final long TIMEOUT_MILLIS = 5_000;
    private static final Bench.Settings ONE_SECOND = new Bench.Settings(0, 1, 0, 1, List.of());

    private TrainLoad() {}

    /** Runs each kind of request for a second, and repeats that until {@code puts} plain puts are answered. */
    static void run(List<String> endpoints, int puts) throws IOException, InterruptedException {
        try (var etcd = new EtcdClient(endpoints, TIMEOUT_MILLIS)) {
            long answered = 0;
            for (int round = 0; round < ROUNDS_MAX && answered < puts; round++) {
                send(etcd, Operation.MIXED, 64);
                send(etcd, Operation.TXN, 64);
                send(etcd, Operation.WATCH, 4);
                send(etcd, Operation.SERIALIZABLE, 64);
                answered += send(etcd, Operation.PUT, 256);
                answered += send(etcd, Operation.PUT, 1);
            }
        }
    }

    /** Returns the number of answers. */
    private static long send(EtcdClient etcd, Operation operation, int clientCount)
            throws IOException, InterruptedException {
        var workload = new Workload(operation, new Keys("train/", KEY_COUNT, Keys.Order.RANDOM),
                VALUE_BYTES, READ_PERCENT, WATCHER_COUNT, 0, 1);
        return new Bench(etcd, workload, ONE_SECOND).run(new Pace.Closed(clientCount), second -> {})
                .latencyMicros().getTotalCount();
    }
}
