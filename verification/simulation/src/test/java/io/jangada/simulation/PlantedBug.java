// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static java.util.Comparator.comparingInt;

import io.jangada.simulation.Simulation.Part;
import io.jangada.simulation.internal.aging.LongRun;
import io.jangada.simulation.internal.locks.LockRun;
import io.jangada.simulation.internal.operator.Operator;
import io.jangada.simulation.internal.program.ProgramRun;
import io.jangada.simulation.internal.repair.RepairRun;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.simulation.internal.servers.ServerRun;
import io.jangada.simulation.internal.volumes.VolumeRun;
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
 * @param runs the runs that {@link Hunt} tries, as the line {@code Groups:} names them
 * @param scenario the test that {@link Regressions} runs, as {@code Class.method}; empty if the patch names none
 */
record PlantedBug(String name, String what, Set<Fault> faults, Runs runs, String scenario,
        List<Change> changes) {

    private static final String SUFFIX = ".patch";
    private static final String FAULTS = "Faults: ";
    private static final Runs USUAL_RUNS = new Runs(Part.WORLD, 1, 1);
    private static final Map<String, Runs> RUNS_BY_LINE = Map.of(
            "Groups: many", new Runs(Part.WORLD, Seeds.FIRST_WITH_SHARDS, Seeds.STEP),
            "Groups: of a program", new Runs(Part.PROGRAM, ProgramRun.FIRST_SEED, Seeds.STEP),
            "Groups: operated", new Runs(Part.OPERATOR, Operator.FIRST_SEED, Seeds.STEP),
            "Groups: old", new Runs(Part.LONG_RUN, LongRun.FIRST_SEED, Seeds.STEP),
            "Groups: sparse", new Runs(Part.SPARSE, LongRun.FIRST_SEED, Seeds.STEP),
            "Groups: repaired", new Runs(Part.REPAIRS, RepairRun.ALONE_SEED, 1),
            "Groups: on wrong volumes", new Runs(Part.VOLUMES, VolumeRun.ALONE_SEED, 1),
            "Groups: of whole servers", new Runs(Part.SERVERS, ServerRun.ALONE_SEED, 1),
            "Groups: of a lock service", new Runs(Part.LOCKS, LockRun.ALONE_SEED, 1));
    private static final String SCENARIO = "Scenario: ";
    private static final String FILE = "+++ b/";
    private static final String CHANGE = "@@ -";

    record Runs(Part part, long firstSeed, long seedStep) {}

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
                faults, runs(lines), scenario, changes);
    }

    private static Runs runs(List<String> lines) {
        return lines.stream().filter(RUNS_BY_LINE::containsKey).findFirst().map(RUNS_BY_LINE::get)
                .orElse(USUAL_RUNS);
    }
}
