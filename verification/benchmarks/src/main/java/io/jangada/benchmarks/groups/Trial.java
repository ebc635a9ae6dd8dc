// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/** Measures one system with one number of groups: a column of the table. The README of this module describes the method. Main thread. */
final class Trial {
    private static final Duration WINDOW = Duration.ofSeconds(1);
    /** A cluster that uses more cores while idle would slow the cluster that it is compared with. */
    private static final double QUIET_CORES_MAX = 0.1;

    private final HostSystem system;
    private final int groupCount;
    private final Settings settings;
    private final PrintWriter progress;
    private final Map<Row, String> cells = new EnumMap<>(Row.class);
    /** The row that gets the reason if the system gives up now. */
    private Row measuring = Row.START_CPU;

    Trial(HostSystem system, int groupCount, Settings settings, PrintWriter progress) {
        this.system = system;
        this.groupCount = groupCount;
        this.settings = settings;
        this.progress = progress;
    }

    String title() {
        return String.format(Locale.ROOT, "%s, %,d groups", system.name().toLowerCase(Locale.ROOT),
                groupCount);
    }

    /** The cell of {@code row}; empty if the trial has not reached it. */
    String cell(Row row) {
        return cells.getOrDefault(row, "");
    }

    /** Whether all groups got a leader. */
    boolean hasStarted() {
        return cells.containsKey(Row.START);
    }

    /** Returns false if the system gave up. */
    boolean run() throws InterruptedException {
        try (Cluster cluster = new Cluster(system, groupCount, settings)) {
            start(cluster);
            for (Settings.Phase phase : new TreeSet<>(settings.phases)) {
                switch (phase) {
                    case IDLE -> idle(cluster);
                    case HEAP -> heap(cluster);
                    case KILL -> kill(cluster);
                    case BUSY -> busy(cluster);
                }
            }
            return true;
        } catch (IOException failed) {
            show(measuring, "gave up: " + failed.getMessage());
            return false;
        }
    }

    private void start(Cluster cluster) throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        cluster.start();
        cluster.awaitLeaders();
        double seconds = secondsSince(begunNanos);
        put(Row.START_CPU, cluster.sum(Question.CPU_NANOS) / 1e9);
        put(Row.START, seconds);
        measuring = Row.LEADERS;
        cluster.awaitVoters();
        put(Row.LEADERS, leaderCounts(cluster));
        measuring = Row.THREADS;
        cluster.pause(Duration.ofSeconds(settings.restSeconds));
        put(Row.THREADS, cluster.threadCount());
    }

    private void idle(Cluster cluster) throws IOException, InterruptedException {
        measuring = Row.IDLE;
        long compilerNanos = cluster.compilerNanos();
        long begunNanos = System.nanoTime();
        put(Row.IDLE, cluster.cores(Duration.ofSeconds(settings.idleSeconds)));
        put(Row.COMPILING, Math.max(0, cluster.compilerNanos() - compilerNanos) / 1e9
                / secondsSince(begunNanos));
    }

    private void heap(Cluster cluster) throws IOException, InterruptedException {
        measuring = Row.HEAP;
        long bytes = cluster.sum(Question.HEAP_BYTES);
        try (Cluster single = new Cluster(system, 1, settings)) {
            single.start();
            single.awaitVoters();
            bytes -= single.sum(Question.HEAP_BYTES);
        }
        put(Row.HEAP, bytes / 1024.0 / Cluster.HOSTS / (groupCount - 1));
    }

    private void kill(Cluster cluster) throws IOException, InterruptedException {
        measuring = Row.FAILOVER;
        List<Integer> leaders = leaderCounts(cluster);
        long killedNanos = System.nanoTime();
        cluster.kill(1 + leaders.indexOf(Collections.max(leaders)));
        cluster.awaitLeaders();
        put(Row.FAILOVER, secondsSince(killedNanos));

        measuring = Row.RESTART;
        long startedNanos = System.nanoTime();
        cluster.start();
        cluster.awaitVoters();
        put(Row.RESTART, secondsSince(startedNanos));
        measuring = Row.LEADERS_AFTER;
        put(Row.LEADERS_AFTER, leaderCounts(cluster));
    }

    private void busy(Cluster cluster) throws IOException, InterruptedException {
        measuring = Row.BESIDE;
        List<Window> beside = new ArrayList<>();
        List<Window> alone = new ArrayList<>();
        try (Cluster single = new Cluster(system, 1, settings)) {
            settle(cluster);
            if (!becomesQuiet(cluster)) {
                while (beside.size() < settings.roundCount) {
                    beside.add(Window.measure(cluster, WINDOW));
                }
                cluster.stop();
                progress.println(title() + ": not quiet, so the windows do not alternate");
            }
            single.start();
            settle(single);
            while (alone.size() < settings.roundCount) {
                alone.add(Window.measure(single, WINDOW));
                if (beside.size() < alone.size()) {
                    beside.add(Window.measure(cluster, WINDOW));
                }
            }
        }
        progress.println(title() + ": windows beside " + beside + ", alone " + alone);
        put(Row.BESIDE, Window.total(beside));
        put(Row.ALONE, Window.total(alone));
        put(Row.SHARE, Window.total(beside).perSecond() / Window.total(alone).perSecond());
    }

    /* The load has the same pauses as later, so that the JVMs compile the code for those too. */
    private void settle(Cluster cluster) throws IOException, InterruptedException {
        cluster.awaitVoters();
        for (int second = 0; second < settings.settleSeconds; second++) {
            Window _ = Window.measure(cluster, WINDOW);
        }
    }

    /* The JVMs go on compiling for a moment after the load. */
    private boolean becomesQuiet(Cluster cluster) throws IOException, InterruptedException {
        for (int second = 0; second < settings.restSeconds; second++) {
            if (cluster.cores(WINDOW) <= QUIET_CORES_MAX) {
                return true;
            }
        }
        return false;
    }

    private static List<Integer> leaderCounts(Cluster cluster)
            throws IOException, InterruptedException {
        return cluster.awaitLeaders().stream().map(BitSet::cardinality).toList();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private void put(Row row, Object value) {
        show(row, row.cell(value));
    }

    private void show(Row row, String cell) {
        cells.put(row, cell);
        progress.println(title() + ": " + row.title() + ": " + cell);
    }
}
