// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import com.google.errorprone.annotations.FormatMethod;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * The result of a run. For watchers, it counts events instead of requests. Nobody changes it.
 *
 * @param run what was asked for
 * @param latencyMicros the latencies of the successful requests
 * @param errors the number of failed requests by gRPC status
 * @param unanswered the number of requests without an answer when the run ended
 * @param usage of the machine
 */
public record Report(Run run, Histogram latencyMicros, Map<String, Long> errors, long unanswered,
        Usage usage) {

    private static final double MIB = 1024.0 * 1024.0;

    /** The options of a run, and its measured {@code seconds}. */
    public record Run(Workload workload, Pace pace, int connections, int endpoints, int seconds) {}

    /**
     * What the processes have used in the measured time.
     *
     * @param serverCpuMicros of all given server processes
     * @param serverResidentBytes their memory at the end; 0 if none were given
     * @param generatorCpuMicros of this process
     */
    public record Usage(long serverCpuMicros, long serverResidentBytes, long generatorCpuMicros) {}

    /** Copies the map. */
    public Report {
        errors = Map.copyOf(errors);
    }

    /** Whether any request has succeeded. */
    boolean hasAnswers() {
        return latencyMicros.getTotalCount() > 0;
    }

    double perSecond() {
        return (double) latencyMicros.getTotalCount() / run.seconds();
    }

    double millis(double percentile) {
        return latencyMicros.getValueAtPercentile(percentile) / 1e3;
    }

    private double perOperation(long micros) {
        return hasAnswers() ? (double) micros / latencyMicros.getTotalCount() : 0;
    }

    /** The cells of a table's row, by heading. */
    Map<String, String> row() {
        Map<String, String> row = new LinkedHashMap<>();
        row.put("operation", run.workload().operation().text());
        row.put("load", run.pace().text());
        row.put(run.workload().operation() == Operation.WATCH ? "events a second" : "a second",
                format("%.0f", perSecond()));
        row.put("p50 ms", format("%.2f", millis(50)));
        row.put("p99 ms", format("%.2f", millis(99)));
        row.put("p99.9 ms", format("%.2f", millis(99.9)));
        row.put("max ms", format("%.2f", millis(100)));
        Map<String, Long> failures = new TreeMap<>(errors);
        if (unanswered > 0) {
            failures.put("unanswered", unanswered);
        }
        row.put("errors", failures.isEmpty() ? "none" : joined(failures, "%2$d %1$s", ", "));
        if (usage.serverResidentBytes() > 0) {
            row.put("server CPU ms each",
                    format("%.3f", perOperation(usage.serverCpuMicros()) / 1e3));
            row.put("server MiB", format("%.0f", usage.serverResidentBytes() / MIB));
        }
        return row;
    }

    /** A JSON object in one line, with latencies in milliseconds and memory in MiB. */
    public String json() {
        double rate = run.pace() instanceof Pace.Fixed fixed ? fixed.perSecond() : 0;
        return format(
                "{\"operation\":\"%s\",\"clients\":%d,\"rate\":%.1f,\"connections\":%d,\"endpoints\":%d,"
                        + "\"value_bytes\":%d,\"seconds\":%.3f,\"completed\":%d,\"per_second\":%.1f,"
                        + "\"p50_ms\":%.3f,\"p90_ms\":%.3f,\"p99_ms\":%.3f,\"p999_ms\":%.3f,\"max_ms\":%.3f,"
                        + "\"errors\":{%s},\"unanswered\":%d,\"server_cpu_us_per_op\":%.2f,"
                        + "\"server_cpu_seconds\":%.2f,\"server_rss_mib\":%.1f,\"generator_cpu_us_per_op\":%.2f}",
                run.workload().operation().text(), run.pace().inFlightMax(),
                rate, run.connections(),
                run.endpoints(), run.workload().valueBytes(), (double) run.seconds(),
                latencyMicros.getTotalCount(), perSecond(), millis(50), millis(90), millis(99),
                millis(99.9), millis(100), joined(new TreeMap<>(errors), "\"%s\":%d", ","),
                unanswered,
                perOperation(usage.serverCpuMicros()), usage.serverCpuMicros() / 1e6,
                usage.serverResidentBytes() / MIB, perOperation(usage.generatorCpuMicros()));
    }

    private static String joined(Map<String, Long> counts, String pattern, String separator) {
        return counts.entrySet().stream()
                .map(one -> String.format(Locale.ROOT, pattern, one.getKey(), one.getValue()))
                .collect(Collectors.joining(separator));
    }

    @FormatMethod
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
