// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.train;

import io.jangada.cli.bench.Bench;
import io.jangada.cli.bench.Keys;
import io.jangada.cli.bench.Operation;
import io.jangada.cli.bench.Pace;
import io.jangada.cli.bench.Workload;
import io.jangada.cli.log.Logging;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The load under which the members' JVM records its profiles: every frequent request, from many clients and from one, at the leader and at
 * followers, by gRPC, JSON and TLS. It runs in a process of its own.
 *
 * <p>The load must last until the JVM has optimized the methods of each request. In a later run, the JVM optimizes these methods after
 * some thousand calls. But a recorded method that was not optimized waits for 50,000 calls (HotSpot 25: CompilationPolicy::common,
 * Tier2ProfileDelayFactor). And if a request takes a branch that the profile lacks, the JVM compiles the method again.
 */
final class TrainLoad {
    private static final Logger LOGGER = LoggerFactory.getLogger(TrainLoad.class);
    /** Ends the load on a slow machine. */
    private static final int ROUNDS_MAX = 4;
    /** The calls of one kind in a round, where a single client makes them. */
    private static final int CALLS = 150;
    private static final int KEY_COUNT = 200;
    private static final int VALUE_BYTES = 256;
    private static final int READ_PERCENT = 90;
    private static final int WATCHER_COUNT = 20;
    private static final long TIMEOUT_MILLIS = 5_000;
    private static final Bench.Settings ONE_SECOND = new Bench.Settings(0, 1, 0, 1, List.of());

    private TrainLoad() {}

    /** The arguments are the endpoints of a cluster, those of one with mTLS, its key folder, and the number of plain puts after which the load ends. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Logging.configure("warn", "json");
        List<String> endpoints = List.of(arguments[0].split(",", -1));
        int puts = Integer.parseInt(arguments[3]);
        try (var etcd = new EtcdClient(endpoints, TIMEOUT_MILLIS);
                var kubernetes = new TrainKubernetes(List.of(arguments[1].split(",", -1)),
                        arguments[2])) {
            send(etcd, Operation.PUT, 1); // Nobody has read yet, so the members become lazy.

            long answered = 0;
            for (int round = 0; round < ROUNDS_MAX && answered < puts; round++) {
                try {
                    withJson(endpoints);
                } catch (IOException failed) {
                    goOnWithout("JSON", failed);
                }
                send(etcd, Operation.MIXED, 64);
                try {
                    kubernetes.round();
                } catch (ExecutionException failed) {
                    goOnWithout("TLS", failed);
                }
                send(etcd, Operation.WATCH, 4);
                send(etcd, Operation.SERIALIZABLE, 64);
                answered += send(etcd, Operation.PUT, 256);
                answered += send(etcd, Operation.PUT, 1);
            }
        }
    }

    /* The recording JVM is slow, so its members may lose their leader. That makes the profiles a little worse, and nothing else. */
    private static void goOnWithout(String calls, Exception failure) {
        LOGGER.warn(
                "some requests failed; AOT cache training continues without them kind={} reason={}",
                calls,
                failure.getMessage());
    }

    private static void withJson(List<String> endpoints) throws IOException {
        for (String path : List.of("/health", "/version", "/metrics")) {
            try (InputStream body = URI.create("http://" + endpoints.getFirst() + path).toURL()
                    .openStream()) {
                body.readAllBytes();
            }
        }
        for (int i = 0; i < CALLS; i++) {
            String member = "http://" + endpoints.get(i % endpoints.size());
            post(member + "/v3/kv/put", "{\"key\": \"a2V5\", \"value\": \"dmFsdWU=\"}");
            post(member + "/v3/kv/range", "{\"key\": \"a2V5\"}");
        }
    }

    private static void post(String url, String json) throws IOException {
        var call = (HttpURLConnection) URI.create(url).toURL().openConnection();
        call.setDoOutput(true);
        call.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
        try (InputStream body = call.getInputStream()) {
            body.readAllBytes();
        }
    }

    /** Returns the number of answers. */
    private static long send(EtcdClient etcd, Operation operation, int clientCount)
            throws IOException, InterruptedException {
        var workload = new Workload(operation, new Keys("train/", KEY_COUNT, Keys.Order.RANDOM),
                VALUE_BYTES, READ_PERCENT, WATCHER_COUNT, 0, 1);
        return new Bench(etcd, workload, ONE_SECOND).run(new Pace.Closed(clientCount), _ -> {})
                .latencyMicros().getTotalCount();
    }
}
