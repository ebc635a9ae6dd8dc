// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The figures and the verdict of a run. Immutable.
 *
 * @param exits the members that exited by themselves
 * @param work the work that the heavy clients and the operator have done, by its unit
 * @param otherFailures their failures, and the resources that grew
 */
record Outcome(String server, int roundCount, Duration time, Memory memory, List<String> exits,
        Modest modest, Map<String, Long> work,
        List<String> otherFailures) {

    /**
     * The highest peaks among the members.
     *
     * @param isEnforced whether a cgroup enforced the limit
     * @param anonymousMib the resident memory without mapped files, which the kernel could drop
     */
    record Memory(int limitMib, boolean isEnforced, long residentMib, long anonymousMib) {}

    /** The modest client's write latency, and its failures. */
    record Modest(long p50Nanos, long p99Nanos, long maxNanos, List<String> failures) {

        Modest {
            failures = List.copyOf(failures);
        }
    }

    Outcome {
        exits = List.copyOf(exits);
        work = Map.copyOf(work);
        otherFailures = List.copyOf(otherFailures);
    }

    /** The reasons why the run has failed; empty if it has passed. */
    List<String> failures() {
        List<String> failures = new ArrayList<>(exits);
        if (!memory.isEnforced && memory.anonymousMib > memory.limitMib) {
            failures.add("a member took " + memory.anonymousMib + " MiB; the limit is "
                    + memory.limitMib + " MiB");
        }
        failures.addAll(modest.failures);
        failures.addAll(otherFailures);
        return failures.stream().distinct().toList();
    }

    /** A Markdown table with a column for each outcome, and their failures below it. */
    static String table(List<Outcome> outcomes) {
        Map<String, Function<Outcome, Object>> rows = new LinkedHashMap<>();
        rows.put("memory limit", one -> one.memory.limitMib
                + (one.memory.isEnforced ? " MiB" : " MiB, not enforced"));
        rows.put("rounds", one -> one.roundCount + " in " + one.time.toSeconds() + " s");
        rows.put("members that exited", one -> one.exits.size());
        rows.put("modest client: failures", one -> one.modest.failures.size());
        rows.put("modest client: p50", one -> millis(one.modest.p50Nanos));
        rows.put("modest client: p99", one -> millis(one.modest.p99Nanos));
        rows.put("modest client: slowest write", one -> millis(one.modest.maxNanos));
        rows.put("peak resident memory", one -> one.memory.residentMib + " MiB");
        rows.put("the same without mapped files", one -> one.memory.anonymousMib + " MiB");
        rows.put("other failures", one -> one.otherFailures.size());
        outcomes.stream().flatMap(one -> one.work.keySet().stream()).sorted()
                .forEach(unit -> rows.put(unit,
                        one -> String.format(Locale.ROOT, "%,d", one.work.getOrDefault(unit, 0L))));

        var text = new StringBuilder(row("", outcomes, Outcome::server) + "|---|"
                + "--:|".repeat(outcomes.size()) + "\n");
        rows.forEach((name, cell) -> text.append(row(name, outcomes, cell)));
        outcomes.forEach(one -> one.failures()
                .forEach(failure -> text.append("\n" + one.server + ": " + failure)));
        return text.toString();
    }

    private static String row(String name, List<Outcome> outcomes, Function<Outcome, Object> cell) {
        return outcomes.stream().map(cell).map(String::valueOf)
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |\n"));
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%,.1f ms", nanos / 1e6);
    }
}
