// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.bench.Bench;
import io.jangada.cli.bench.Keys;
import io.jangada.cli.bench.Operation;
import io.jangada.cli.bench.Pace;
import io.jangada.cli.bench.Workload;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The flags of {@code bench} that shape the load. Each method throws a {@link CommandFailure} for a value beyond its limits. */
final class BenchOptions {
    private static final int OPEN_MAX = 1_000_000;
    private static final int THREADS_MAX = 1_024;
    private static final int CONNECTIONS_MAX = 10_000;
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final long RATE_MAX = 10_000_000;
    private static final int SECONDS_MAX = 1_000_000;

    @Parameters(arity = "0..1", paramLabel = "OPERATION", description = "Operation to measure: put (default), range, serializable, txn (compare and put), watch or mixed.")
    private @Nullable String operation;

    @Option(names = "--operation", hidden = true)
    private String operationFlag = "put";

    @Option(names = "--clients", split = ",", paramLabel = "N", defaultValue = "64", description = "Number of concurrent clients, each with one request in flight. With a comma-separated list, the benchmark runs once for each number (default: ${DEFAULT-VALUE}).")
    private List<Integer> clientCounts = List.of();

    @Option(names = "--rate", split = ",", paramLabel = "N", defaultValue = "0", description = "Send this many requests per second, instead of using --clients. With a comma-separated list, the benchmark runs once for each rate. Latency is measured from each request's scheduled time.")
    private List<Double> rates = List.of();

    @Option(names = "--in-flight", paramLabel = "N", defaultValue = "10000", description = "Maximum requests in flight with --rate (default: ${DEFAULT-VALUE}).")
    private int inFlightMax;

    @Option(names = "--duration", paramLabel = "SECONDS", defaultValue = "10", description = "Measurement time per run (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--warm-up", paramLabel = "SECONDS", defaultValue = "3", description = "Warm-up time per run (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(names = "--value-bytes", paramLabel = "N", defaultValue = "256", description = "Value size (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(names = "--keys", paramLabel = "N", defaultValue = "10000", description = "Number of keys (default: ${DEFAULT-VALUE}).")
    private long keyCount;

    @Option(names = "--key-order", paramLabel = "ORDER", defaultValue = "random", description = "Order in which keys are accessed: random (default) or sequential.")
    private String keyOrder = "";

    @Option(names = "--prefix", paramLabel = "PREFIX", defaultValue = "/jangada-bench/", description = "Key prefix (default: ${DEFAULT-VALUE}).")
    private String prefix = "";

    @Option(names = "--read-percent", paramLabel = "N", defaultValue = "90", description = "Percentage of reads in the mixed benchmark (default: ${DEFAULT-VALUE}).")
    private int readPercent;

    @Option(names = "--watchers", paramLabel = "N", defaultValue = "100", description = "Number of watchers in the watch benchmark. Every watcher receives an event for every write of the benchmark (default: ${DEFAULT-VALUE}).")
    private int watcherCount;

    @Option(names = "--deadline", paramLabel = "MILLISECONDS", defaultValue = "0", description = "Request timeout; 0 (default) disables it.")
    private long deadlineMillis;

    @Option(names = "--connections", paramLabel = "N", defaultValue = "0", description = "Number of connections; 0 (default) opens about eight connections, spread evenly across the endpoints.")
    private int connectionCount;

    @Option(names = "--threads", paramLabel = "N", defaultValue = "1", description = "Number of client I/O threads; large clusters need more (default: ${DEFAULT-VALUE}).")
    private int threadCount;

    @Option(names = "--pids", split = ",", paramLabel = "PID", description = "Report the CPU time and memory usage of these local server processes (Linux).")
    private List<Long> pids = List.of();

    @Option(names = "--seed", paramLabel = "N", defaultValue = "1", description = "Random seed for keys and values (default: ${DEFAULT-VALUE}).")
    private long seed;

    String prefix() {
        return prefix;
    }

    Workload workload() {
        Operation chosen = oneOf("the operation",
                Objects.requireNonNullElse(operation, operationFlag),
                Operation.values());
        require("--keys", keyCount, 1, Keys.COUNT_MAX);
        require("--value-bytes", valueBytes, chosen == Operation.WATCH ? Long.BYTES : 0,
                VALUE_BYTES_MAX);
        require("--read-percent", readPercent, 0, 100);
        require("--watchers", watcherCount, 1, OPEN_MAX);
        require("--deadline", deadlineMillis, 0, Integer.MAX_VALUE);
        return new Workload(chosen,
                new Keys(prefix, keyCount, oneOf("--key-order", keyOrder, Keys.Order.values())),
                valueBytes, readPercent, watcherCount, deadlineMillis, seed);
    }

    List<Pace> paces() {
        if (rates.equals(List.of(0.0))) {
            clientCounts.forEach(count -> require("--clients", count, 1, OPEN_MAX));
            return clientCounts.stream().<Pace>map(Pace.Closed::new).toList();
        }
        require("--in-flight", inFlightMax, 1, OPEN_MAX);
        for (double rate : rates) {
            if (!(rate > 0 && rate <= RATE_MAX)) {
                throw CommandFailure.badArguments(
                        "--rate is " + rate + ", must be above 0 and at most " + RATE_MAX);
            }
        }
        return rates.stream().<Pace>map(rate -> new Pace.Fixed(rate, inFlightMax)).toList();
    }

    Bench.Settings settings() {
        require("--warm-up", warmUpSeconds, 0, SECONDS_MAX);
        require("--duration", seconds, 1, SECONDS_MAX);
        require("--connections", connectionCount, 0, CONNECTIONS_MAX);
        require("--threads", threadCount, 1, THREADS_MAX);
        for (long pid : pids) {
            if (ProcessHandle.of(pid).isEmpty()) {
                throw CommandFailure.badArguments(
                        "--pids contains " + pid + ", but no local process has this ID");
            }
        }
        return new Bench.Settings(warmUpSeconds, seconds, connectionCount, threadCount, pids);
    }

    /** The value with the name {@code text}, in any case. */
    static <E extends Enum<E>> E oneOf(String flag, String text, E[] values) {
        return Arrays.stream(values).filter(one -> one.name().equalsIgnoreCase(text)).findAny()
                .orElseThrow(() -> CommandFailure.badArguments(flag + " is " + GoText.quoted(text)
                        + ", must be one of " + Arrays.toString(values).toLowerCase(Locale.ROOT)));
    }

    private static void require(String flag, long value, long min, long max) {
        if (value < min || value > max) {
            throw CommandFailure
                    .badArguments(flag + " is " + value + ", must be from " + min + " to " + max);
        }
    }
}
