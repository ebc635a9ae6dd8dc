// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The order of the fills, warm-ups and runs. The clusters take turns, so a change in the machine's speed meets them all. Main thread. */
final class Schedule {
    /** A new JVM's warm-up may last as long as if there were this many more rows. */
    private static final int START_ROWS = 20;

    private final Features options;
    private final List<Site> sites;
    private final Table table;
    private final Map<Cell, Work> works = new HashMap<>();
    private int startRows = START_ROWS;

    private record Cell(Row row, Site site) {}

    Schedule(Features options, List<Site> sites, Table table) {
        this.options = options;
        this.sites = sites;
        this.table = table;
    }

    /** Starts the clusters, and measures {@code rows}. The rows that measure the store come last, from the largest store to the smallest. */
    void run(List<Row> rows) throws IOException, InterruptedException {
        for (Site site : sites) {
            table.announce("filling " + site.name());
            site.reseed(options.seed);
            site.start(Row.sizeOf(options.keys, options.seed));
        }
        compare(rows.stream().filter(row -> !row.measuresStore()).toList());
        NavigableMap<Integer, List<Row>> byStore = rows.stream().filter(Row::measuresStore)
                .collect(Collectors.groupingBy(Row::size, TreeMap::new, Collectors.toList()));
        for (var stage : byStore.descendingMap().entrySet()) {
            for (Site site : sites) {
                table.announce("shrinking " + site.name() + " to " + stage.getKey() + " keys");
                site.shrink(stage.getKey());
            }
            compare(stage.getValue());
        }
    }

    private void compare(List<Row> rows) throws IOException, InterruptedException {
        for (Site site : sites) {
            for (Row row : rows) {
                attempt(row, site, () -> {
                    site.reseed(row.seed());
                    works.put(new Cell(row, site), row.feature().setup().create(site, row.size()));
                });
            }
            site.awaitRest();
        }
        List<Row> warm = rows.stream().filter(Row::isWarm).toList();
        if (!warm.isEmpty() && options.settleSeconds > 0) {
            for (Site site : sites) {
                warmUp(site, warm);
            }
            startRows = 0;
        }
        for (int run = 0; run < options.runs; run++) {
            for (Row row : rows) {
                for (Site site : sites) {
                    site.reseed(row.seed() + run);
                    attempt(row, site, () -> table.add(row, site.name(), measure(row, site)));
                }
            }
        }
        profile(rows);
    }

    /* The rows take turns, because a new kind of request makes the JVM discard code that it compiled for the others. */
    private void warmUp(Site site, List<Row> rows) throws InterruptedException {
        table.announce("warming up " + site.name());
        long endNanos = System.nanoTime()
                + (long) (1e9 * options.settleSeconds * (rows.size() + startRows));
        Deque<Row> cold = new ArrayDeque<>(rows);
        for (int step = 0; !cold.isEmpty()
                && (step < rows.size() || System.nanoTime() - endNanos < 0); step++) {
            Row row = cold.removeFirst();
            attempt(row, site, () -> {
                if (!measure(row, site).members().isWarm()) {
                    cold.addLast(row);
                }
            });
        }
    }

    private void profile(List<Row> rows) throws InterruptedException {
        Path directory = options.profiles;
        if (directory == null) {
            return;
        }
        Profiler profiler = new Profiler(directory, Duration.ofSeconds(options.profileSeconds));
        for (Site site : sites.stream().filter(one -> !one.isEtcd()).toList()) {
            for (Row row : rows) {
                table.announce("profiling " + row.name() + " on " + site.name());
                attempt(row, site,
                        () -> profiler.record(site, row, work(row, site), options.span()));
            }
        }
    }

    private Run measure(Row row, Site site) throws IOException, InterruptedException {
        return Run.measure(site, work(row, site), options.span());
    }

    private Work work(Row row, Site site) {
        return Objects.requireNonNull(works.get(new Cell(row, site)));
    }

    /** A row that has failed runs no more. The other rows go on. */
    private void attempt(Row row, Site site, Work.Step step) throws InterruptedException {
        try {
            if (!table.hasFailed(row)) {
                step.run();
            }
        } catch (IOException failed) {
            table.fail(row, site.name() + ": " + failed.getMessage());
        }
    }
}
