// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints each result at once, and all of them as a table at the end. For one thread at a time. */
final class Report {
    static final double GIGABYTE = 1e9;

    private final PrintWriter out;
    private final List<String> servers = new ArrayList<>();
    private final Map<String, Map<String, String>> rows = new LinkedHashMap<>();
    private String server = "";
    private int failureCount;

    Report(PrintWriter out) {
        this.out = out;
    }

    /** Turns to the column of {@code name}, and adds it if it is new. */
    void turnTo(String name) {
        server = name;
        if (!servers.contains(name)) {
            servers.add(name);
        }
    }

    void say(String text) {
        out.println(server + ": " + text);
        out.flush();
    }

    void add(String row, double value) {
        add(row, number(value));
    }

    void add(String row, String cell) {
        rows.computeIfAbsent(row, _ -> new HashMap<>()).put(server, cell);
        say("  " + row + ": " + cell);
    }

    /** Adds the CPU time and the wall time of {@code work}. */
    void addTimes(String work, Cost cost) {
        add(work + ", CPU s", cost.cpuSeconds());
        add(work + ", wall s", cost.wallSeconds());
    }

    void failed(String step, IOException failure) {
        failureCount++;
        add(step, "FAILED");
        say(String.valueOf(failure.getMessage()));
    }

    int failureCount() {
        return failureCount;
    }

    void printTable() {
        out.println("\n| | " + String.join(" | ", servers) + " |");
        out.println("|---|" + "--:|".repeat(servers.size()));
        rows.forEach((row, cells) -> out
                .println(servers.stream().map(name -> cells.getOrDefault(name, ""))
                        .collect(Collectors.joining(" | ", "| " + row + " | ", " |"))));
        out.flush();
    }

    static String number(double value) {
        String format = value < 10 ? "%.2f" : "%.1f";
        return String.format(Locale.ROOT,
                value < 100 && value != Math.rint(value) ? format : "%,.0f", value);
    }

    static String gigabytes(long bytes) {
        return number(bytes / GIGABYTE) + " GB";
    }
}
