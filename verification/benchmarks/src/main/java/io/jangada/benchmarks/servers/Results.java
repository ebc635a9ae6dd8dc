// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects and logs samples, and prints their medians as Markdown tables. Main thread. */
final class Results {
    /** Threads below this share of the processor time are not listed. */
    private static final double LISTED_SHARE = 0.01;

    private final Map<Row, List<Sample>> runs = new LinkedHashMap<>();
    private final Map<Row, List<Sample>> warmUps = new LinkedHashMap<>();
    private final Set<Row> projected = new LinkedHashSet<>();
    private final List<String> notes = new ArrayList<>();
    private final long beginNanos = System.nanoTime();
    private final Compare options;
    private final PrintWriter progress;

    /** What a sample has measured. */
    record Row(int members, String workload, String server) {
        private String cells() {
            return "| " + members + " | " + workload + " | " + server + " |";
        }

        private boolean isBeside(Row other) {
            return members == other.members && workload.equals(other.workload);
        }
    }

    Results(Compare options, PrintWriter progress) {
        this.options = options;
        this.progress = progress;
    }

    /** Tells the user which step begins. */
    void announce(String step) {
        progress.println(
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos) + " s: " + step);
    }

    void addRun(Row row, int run, Sample sample) throws IOException {
        String line = row.server() + " " + row.members() + " " + run + " "
                + sample.json(row.workload());
        progress.println(line);
        Files.writeString(options.jsonFile, line + "\n", StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        runs.computeIfAbsent(row, _ -> new ArrayList<>()).add(sample);
    }

    /** The requests that have failed in all measured runs. */
    long errors() {
        return runs.values().stream().flatMap(List::stream)
                .mapToLong(sample -> sample.tally().errors()).sum();
    }

    void addWarmUp(Row row, Sample sample) {
        warmUps.computeIfAbsent(row, _ -> new ArrayList<>()).add(sample);
    }

    /** Adds {@code row} to the table of the {@link Projection}. Its load must saturate the machine. */
    void project(Row row) {
        projected.add(row);
    }

    void addNote(String sentence) {
        notes.add(sentence);
    }

    void print(PrintWriter out) {
        List<String> servers = runs.keySet().stream().map(Row::server).distinct().toList();
        out.println("CPU time is for all members, per request; in idle rows, per second.");
        notes.forEach(out::println);
        printShares(out, servers);
        if (servers.indexOf(Program.ETCD_TWO_PORTS) > 0) {
            printShares(out,
                    servers.subList(servers.indexOf(Program.ETCD_TWO_PORTS), servers.size()));
        }
        printSideBySide(out, servers);
        if (!projected.isEmpty()) {
            printProjection(out);
        }
        printHead(out, "per second", "p50 ms", "p99 ms", "processor µs",
                "share of the first server's", "generator µs", "MiB", "errors");
        runs.keySet().forEach(row -> printRun(out, row));
        printHead(out, "processor µs by thread");
        runs.keySet().forEach(row -> out.println(row.cells() + " " + threads(row) + " |"));
        if (!warmUps.isEmpty()) {
            printWarmUps(out);
        }
        out.flush();
    }

    private void printWarmUps(PrintWriter out) {
        printHead(out, "warm-up s", "its processor s", "of these, the compilers",
                "warm at its end");
        warmUps.forEach((row, steps) -> out.printf(Locale.ROOT, "%s %.0f | %.1f | %.1f | %s |%n",
                row.cells(), steps.stream().mapToDouble(step -> step.tally().seconds()).sum(),
                steps.stream().mapToLong(step -> step.members().micros()).sum() / 1e6,
                steps.stream().mapToLong(step -> step.members().micros(ProcessorTime.COMPILERS))
                        .sum() / 1e6,
                isWarm(steps.getLast()) ? "yes" : "no"));
    }

    private boolean isWarm(Sample step) {
        return options.isDeployed ? step.members().isWarm() : step.isWarm();
    }

    private void printShares(PrintWriter out, List<String> servers) {
        out.print("\n| members | workload | " + servers.getFirst() + ", CPU µs |");
        servers.stream().skip(1).forEach(server -> out.print(" " + server + ", share (range) |"));
        out.println("\n|--:|---|" + "--:|".repeat(servers.size()));
        for (Row first : rowsOf(servers.getFirst())) {
            out.printf(Locale.ROOT, "| %d | %s | %.0f |", first.members, first.workload,
                    median(first, Sample::microsPerAnswer));
            for (String server : servers.subList(1, servers.size())) {
                Row row = new Row(first.members, first.workload, server);
                out.print(" " + Medians.ratio(samples(row).toList(), samples(first).toList(),
                        Sample::microsPerAnswer) + " |");
            }
            out.println();
        }
    }

    private void printSideBySide(PrintWriter out, List<String> servers) {
        out.println("\nEach cell has " + String.join("/", servers) + ".");
        out.println(
                "\n| members | workload | requests/s | p50, ms | p99, ms | anonymous memory per member, MiB |"
                        + " file pages per member, MiB | JIT share, percent |");
        out.println("|--:|---|--:|--:|--:|--:|--:|--:|");
        for (Row first : rowsOf(servers.getFirst())) {
            out.println("| " + first.members + " | " + first.workload + " |"
                    + cell(first, "%,.0f", Sample::perSecond)
                    + cell(first, "%.1f", sample -> sample.millis(50))
                    + cell(first, "%.1f", sample -> sample.millis(99))
                    + cell(first, "%.0f", sample -> sample.memory().anonymousMib() / first.members)
                    + cell(first, "%.0f", sample -> sample.memory().fileMib() / first.members)
                    + cell(first, "%.0f", sample -> 100 * sample.members().compilerShare()));
        }
    }

    private String cell(Row first, String format, ToDoubleFunction<Sample> figure) {
        return runs.keySet().stream().filter(first::isBeside)
                .map(row -> String.format(Locale.ROOT, format, median(row, figure)))
                .collect(Collectors.joining("/", " ", " |"));
    }

    private void printProjection(PrintWriter out) {
        out.println(
                "\nA projection from CPU time. For etcd, it assumes that all work spreads over the cores.");
        printHead(out, "busiest member, CPU µs", "requests/s that saturate a single thread",
                "requests/s with " + Projection.CORES + " cores per member");
        projected.forEach(row -> out.printf(Locale.ROOT, "%s %.0f | %s | %s |%n", row.cells(),
                median(row, Projection::busiestMemberMicros),
                medianLimit(row, Projection::singleThread), medianLimit(row, Projection::overall)));
    }

    private String medianLimit(Row row, Function<Sample, Optional<Projection.Limit>> limit) {
        return samples(row).map(limit).flatMap(Optional::stream)
                .sorted(Comparator.comparingDouble(Projection.Limit::perSecond))
                .skip((options.runs - 1) / 2).findFirst()
                .map(median -> String.format(Locale.ROOT, "%,.0f (%s)", median.perSecond(),
                        median.name()))
                .orElse("");
    }

    private List<Row> rowsOf(String server) {
        return runs.keySet().stream().filter(row -> row.server.equals(server)).toList();
    }

    private static void printHead(PrintWriter out, String... columns) {
        out.println("\n| members | workload | server | " + String.join(" | ", columns) + " |");
        out.println("|--:|---|---|" + "--:|".repeat(columns.length));
    }

    private void printRun(PrintWriter out, Row row) {
        Row first = runs.keySet().stream().filter(row::isBeside).findFirst().orElseThrow();
        double micros = median(row, Sample::microsPerAnswer);
        out.printf(Locale.ROOT, "%s %.0f | %.2f | %.2f | %.1f | %.2f | %.1f | %.0f | %d |%n",
                row.cells(), median(row, Sample::perSecond),
                median(row, sample -> sample.millis(50)), median(row, sample -> sample.millis(99)),
                micros,
                micros / median(first, Sample::microsPerAnswer),
                median(row, sample -> sample.perAnswer(sample.generator().micros())),
                median(row, sample -> sample.memory().residentMib()),
                samples(row).mapToLong(sample -> sample.tally().errors()).sum());
    }

    private String threads(Row row) {
        StringJoiner text = new StringJoiner(", ");
        samples(row).flatMap(sample -> sample.members().kinds().stream()).distinct()
                .forEach(kind -> {
                    double micros = median(row,
                            sample -> sample.perAnswer(sample.members().micros(kind)));
                    if (micros >= LISTED_SHARE * median(row, Sample::microsPerAnswer)) {
                        text.add(String.format(Locale.ROOT, "%s %.1f", kind, micros));
                    }
                });
        return text.toString();
    }

    private double median(Row row, ToDoubleFunction<Sample> figure) {
        return Medians.of(samples(row).toList(), figure);
    }

    private Stream<Sample> samples(Row row) {
        return runs.getOrDefault(row, List.of()).stream();
    }
}
