// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects and logs samples, and prints their medians as Markdown tables. Main thread. */
final class Results {
    /** Threads below this share of the processor time are not listed. */
    private static final double LISTED_SHARE = 0.01;

    private final Map<Row, List<Sample>> runs = new LinkedHashMap<>();
    private final Map<Row, List<Sample>> warmUps = new LinkedHashMap<>();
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
        runs.computeIfAbsent(row, ignored -> new ArrayList<>()).add(sample);
    }

    void addWarmUp(Row row, Sample sample) {
        warmUps.computeIfAbsent(row, ignored -> new ArrayList<>()).add(sample);
    }

    void print(PrintWriter out) {
        if (options.isDeployed) {
            printShares(out);
        }
        printHead(out, "per second", "p50 ms", "p99 ms", "processor µs",
                "share of the first server's", "generator µs", "MiB", "errors");
        runs.keySet().forEach(row -> printRun(out, row));
        printHead(out, "processor µs by thread");
        runs.keySet().forEach(row -> out.println(row.cells() + " " + threads(row) + " |"));
        printHead(out, "warm-up s", "its processor s", "of these, the compilers",
                "warm at its end");
        warmUps.forEach((row, steps) -> out.printf(Locale.ROOT, "%s %.0f | %.1f | %.1f | %s |%n",
                row.cells(), steps.stream().mapToDouble(step -> step.tally().seconds()).sum(),
                steps.stream().mapToLong(step -> step.members().micros()).sum() / 1e6,
                steps.stream().mapToLong(step -> step.members().micros(ProcessorTime.COMPILERS))
                        .sum() / 1e6,
                isWarm(steps.getLast()) ? "yes" : "no"));
        out.flush();
    }

    private boolean isWarm(Sample step) {
        return options.isDeployed ? step.areMembersWarm() : step.isWarm();
    }

    private void printShares(PrintWriter out) {
        List<String> servers = runs.keySet().stream().map(Row::server).distinct().toList();
        out.print("\n| members | workload | " + servers.getFirst() + ", CPU µs |");
        servers.stream().skip(1).forEach(server -> out.print(" " + server + ", share (range) |"));
        out.println("\n|--:|---|" + "--:|".repeat(servers.size()));
        runs.keySet().stream().filter(row -> row.server.equals(servers.getFirst()))
                .forEach(first -> {
                    out.printf(Locale.ROOT, "| %d | %s | %.0f |", first.members, first.workload,
                            median(first, Sample::microsPerAnswer));
                    runs.keySet().stream().filter(first::isBeside).skip(1)
                            .forEach(row -> printShare(out, row, first));
                    out.println();
                });
    }

    /** Prints the ratio of the medians, and the lowest and highest ratio of two runs with the same number. */
    private void printShare(PrintWriter out, Row row, Row first) {
        double[] micros = samples(row).mapToDouble(Sample::microsPerAnswer).toArray();
        double[] firstMicros = samples(first).mapToDouble(Sample::microsPerAnswer).toArray();
        DoubleSummaryStatistics shares = IntStream.range(0, micros.length)
                .mapToDouble(run -> micros[run] / firstMicros[run]).summaryStatistics();
        out.printf(Locale.ROOT, " %.2f (%.2f to %.2f) |",
                median(row, Sample::microsPerAnswer) / median(first, Sample::microsPerAnswer),
                shares.getMin(), shares.getMax());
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
                median(row, Sample::residentMib),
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
        double[] sorted = samples(row).mapToDouble(figure).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private Stream<Sample> samples(Row row) {
        return runs.getOrDefault(row, List.of()).stream();
    }
}
