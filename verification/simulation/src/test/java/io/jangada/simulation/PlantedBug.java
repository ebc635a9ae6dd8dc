// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static java.util.Comparator.comparingInt;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A bug, read from a patch.
 *
 * @param what the patch's first line, which says what is broken
 * @param faults the faults with which {@link Hunt} runs every seed; empty if each seed chooses its own
 * @param firstSeed 1 if {@link Hunt} runs all seeds; otherwise the first of those that the line {@code Groups:} names
 * @param scenario the test that {@link Regressions} runs, as {@code Class.method}; empty if the patch names none
 */
record PlantedBug(String name, String what, Set<Fault> faults, long firstSeed, String scenario,
        List<Change> changes) {

    private static final String SUFFIX = ".patch";
    private static final String FAULTS = "Faults: ";
    private static final String MANY_GROUPS = "Groups: many";
    private static final String OPERATED = "Groups: operated";
    private static final String OF_A_PROGRAM = "Groups: of a program";
    private static final String OLD = "Groups: old";
    private static final String REPAIRED = "Groups: repaired";
    private static final String OF_SERVERS = "Groups: of whole servers";
    private static final String SCENARIO = "Scenario: ";
    private static final String FILE = "+++ b/";
    private static final String CHANGE = "@@ -";

    /** One hunk. It replaces the occurrence of {@code before} that is nearest to {@code line}. */
    record Change(Path file, int line, List<String> before, List<String> after) {
        private void apply(List<String> source) {
            int place = IntStream.rangeClosed(0, source.size() - before.size()).boxed()
                    .filter(from -> source.subList(from, from + before.size()).equals(before))
                    .min(comparingInt(from -> Math.abs(from + 1 - line)))
                    .orElseThrow(() -> new IllegalArgumentException(
                            file + " no longer has, near line " + line + ":\n"
                                    + String.join("\n", before)));
            source.subList(place, place + before.size()).clear();
            source.addAll(place, after);
        }

        private void take(String line) {
            String content = line.isEmpty() ? "" : line.substring(1);
            if (!line.startsWith("+")) {
                before.add(content);
            }
            if (!line.startsWith("-")) {
                after.add(content);
            }
        }
    }

    /** Returns the lines of each changed file, with the bug in them. */
    Map<Path, List<String>> sources(Path root) throws IOException {
        Map<Path, List<String>> sources = new TreeMap<>();
        for (Change change : changes) {
            List<String> source = sources.get(change.file());
            if (source == null) {
                source = new ArrayList<>(Files.readAllLines(root.resolve(change.file())));
                sources.put(change.file(), source);
            }
            change.apply(source);
        }
        return sources;
    }

    static PlantedBug read(Path patch) throws IOException {
        List<String> lines = Files.readAllLines(patch);
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        List<Change> changes = new ArrayList<>();
        String scenario = "";
        Path file = patch;
        for (String line : lines) {
            if (line.startsWith(FAULTS)) {
                for (String fault : line.substring(FAULTS.length()).split(",", -1)) {
                    faults.add(Fault.valueOf(fault));
                }
            } else if (line.startsWith(SCENARIO)) {
                scenario = line.substring(SCENARIO.length());
            } else if (line.startsWith(FILE)) {
                file = Path.of(line.substring(FILE.length()));
            } else if (line.startsWith(CHANGE)) {
                int from = Integer.parseInt(line.substring(CHANGE.length(), line.indexOf(',')));
                changes.add(new Change(file, from, new ArrayList<>(), new ArrayList<>()));
            } else if (!changes.isEmpty() && !line.startsWith("--- ")) {
                changes.getLast().take(line);
            }
        }
        String name = patch.getFileName().toString();
        return new PlantedBug(name.substring(0, name.length() - SUFFIX.length()), lines.getFirst(),
                faults, firstSeed(lines), scenario, changes);
    }

    private static long firstSeed(List<String> lines) {
        if (lines.contains(OF_A_PROGRAM)) {
            return ProgramRun.FIRST_SEED;
        }
        if (lines.contains(REPAIRED)) {
            return RepairRun.ALONE_SEED;
        }
        if (lines.contains(OF_SERVERS)) {
            return ServerRun.ALONE_SEED;
        }
        if (lines.contains(OLD)) {
            return LongRun.FIRST_SEED;
        }
        if (lines.contains(OPERATED)) {
            return Operator.FIRST_SEED;
        }
        return lines.contains(MANY_GROUPS) ? Shards.FIRST_SEED : 1;
    }
}
