// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.benchmarks.servers.Medians;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs of all rows, and their Markdown tables. The first server is the baseline. Main thread. */
final class Table {
    private static final int WORST_ROWS = 10;

    private final List<Row> rows;
    private final List<String> servers;
    private final PrintWriter progress;
    private final long beginNanos = System.nanoTime();
    private final Map<Cell, List<Run>> runs = new HashMap<>();
    private final Map<Row, String> failures = new LinkedHashMap<>();

    private record Cell(Row row, String server) {}

    Table(List<Row> rows, List<String> servers, PrintWriter progress) {
        this.rows = rows;
        this.servers = servers;
        this.progress = progress;
    }

    void announce(String text) {
        progress.println(format("features: %4d s: %s",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos), text));
        progress.flush();
    }

    void add(Row row, String server, Run run) {
        runs.computeIfAbsent(new Cell(row, server), _ -> new ArrayList<>()).add(run);
        announce(format("%s on %s: %d operations, %.0f us of CPU time each", row.name(), server,
                run.latencyMicros().getTotalCount(), run.cpuMicros()));
    }

    void fail(Row row, String reason) {
        failures.put(row, reason);
        announce(row.name() + " FAILED on " + reason);
    }

    boolean hasFailed(Row row) {
        return failures.containsKey(row);
    }

    boolean isComplete() {
        return failures.isEmpty();
    }

    /** Prints the rows that have succeeded. After a failure, it prints no mean. */
    void print(PrintWriter out) {
        List<Row> measured = rows.stream().filter(row -> !hasFailed(row)).toList();
        List<Row> warm = measured.stream().filter(Row::isWarm).toList();
        printRows(out, "Warm members", warm, new Column("JIT, %", (row, server) -> format("%.0f",
                100 * median(row, server, run -> run.members().compilerShare()))));
        printRows(out, "Commands and starts",
                measured.stream().filter(row -> !row.isWarm()).toList(),
                new Column("CPU of the running members, us",
                        (row, server) -> figure(median(row, server, Run::memberMicros))));
        if (isComplete() && !warm.isEmpty()) {
            servers.stream().skip(1).forEach(server -> printSummary(out, warm, server));
        }
        failures.forEach((row, reason) -> out.println("\n" + row.name() + " FAILED on " + reason));
        out.flush();
    }

    /** A figure of each server. */
    private record Column(String title, BiFunction<Row, String, String> text) {}

    private void printRows(PrintWriter out, String title, List<Row> shown, Column last) {
        if (shown.isEmpty()) {
            return;
        }
        List<Column> columns = List.of(
                new Column("CPU, us", (row, server) -> figure(median(row, server, Run::cpuMicros))),
                new Column("p50, ms",
                        (row, server) -> figure(median(row, server, run -> run.millis(50)))),
                new Column("p99, ms",
                        (row, server) -> figure(median(row, server, run -> run.millis(99)))),
                last);
        List<String> others = servers.subList(1, servers.size());
        out.println("\n### " + title + "\n\nCells with several figures show "
                + String.join(" / ", servers) + ".\n");
        printLine(out, "row | input",
                others.stream().map(server -> "CPU of " + server + " / " + servers.getFirst()),
                columns.stream().map(Column::title));
        out.println("|---|---|" + "--:|".repeat(others.size() + columns.size()));
        for (Row row : shown) {
            printLine(out, row.name() + " | " + row.input(),
                    others.stream()
                            .map(server -> Medians.ratio(runs(row, server),
                                    runs(row, servers.getFirst()), Run::cpuMicros)),
                    columns.stream()
                            .map(column -> servers.stream()
                                    .map(server -> column.text.apply(row, server))
                                    .collect(Collectors.joining(" / "))));
        }
    }

    private static void printLine(PrintWriter out, String start, Stream<String> ratios,
            Stream<String> figures) {
        out.println(Stream.concat(ratios, figures)
                .collect(Collectors.joining(" | ", "| " + start + " | ", " |")));
    }

    private void printSummary(PrintWriter out, List<Row> warm, String server) {
        ToDoubleFunction<Row> cpu = row -> ratio(row, server, Run::cpuMicros);
        ToDoubleFunction<Row> latency = row -> ratio(row, server, run -> run.millis(50));
        out.println(format(
                "%n### %s / %s%n%nThe geometric mean of %d warm rows is %.2f for CPU time, and %.2f for p50 latency. Rows with a CPU time above 1: %d.%n",
                server, servers.getFirst(), warm.size(), geometricMean(warm, cpu),
                geometricMean(warm, latency),
                warm.stream().mapToDouble(cpu).filter(ratio -> ratio > 1).count()));
        out.println("| worst rows | input | CPU | p50 |\n|---|---|--:|--:|");
        warm.stream().sorted(Comparator.comparingDouble(cpu).reversed()).limit(WORST_ROWS)
                .forEach(row -> out.println(
                        format("| %s | %s | %.2f | %.2f |", row.name(), row.input(),
                                cpu.applyAsDouble(row), latency.applyAsDouble(row))));
    }

    private static double geometricMean(List<Row> rows, ToDoubleFunction<Row> ratio) {
        return Math.exp(rows.stream().mapToDouble(ratio).map(Math::log).average().orElseThrow());
    }

    private double ratio(Row row, String server, ToDoubleFunction<Run> figure) {
        return median(row, server, figure) / median(row, servers.getFirst(), figure);
    }

    private double median(Row row, String server, ToDoubleFunction<Run> figure) {
        return Medians.of(runs(row, server), figure);
    }

    private List<Run> runs(Row row, String server) {
        return runs.getOrDefault(new Cell(row, server), List.of());
    }

    private static String figure(double value) {
        return format(value < 10 ? "%.1f" : "%,.0f", value);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The module does not depend on Error Prone's annotations.
    private static String format(String pattern, Object... values) {
        return String.format(Locale.ROOT, pattern, values);
    }
}
