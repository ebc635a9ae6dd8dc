// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;

/**
 * The program behind the command {@code mutants}. It plants each bug, and runs seeds until one breaks a promise. Several
 * processes share the work: the first to create the folder of a bug hunts that bug.
 */
final class Hunt {
    private static final int OPTIONS = 4;
    /** The exit status that asks for a new process, which continues with the next bug. */
    private static final int RESTART = 75;
    /** A repair run alone takes a fraction of the time of another seed. */
    private static final int REPAIR_RUNS_PER_SEED = 10;

    private final long seeds;
    private final Duration span;

    private Hunt(long seeds, Duration span) {
        this.seeds = seeds;
        this.span = span;
    }

    /**
     * Prints a line for each bug, with tabs between the fields. The bug's name comes first, and then one of these:
     * <ul>
     * <li>{@code killed}, the seed, the seconds, and the violation;
     * <li>{@code survived}, the number of seeds, and the seconds;
     * <li>{@code not planted} with the reason.
     * </ul>
     *
     * @param arguments the root of the sources, a folder that the processes share, the number of seeds, the virtual seconds with
     *     faults in each run, and the patches
     */
    public static void main(String[] arguments) throws Exception {
        Path root = Path.of(arguments[0]);
        Path shared = Path.of(arguments[1]);
        Hunt hunt = new Hunt(Long.parseLong(arguments[2]),
                Duration.ofSeconds(Long.parseLong(arguments[3])));
        for (String patch : List.of(arguments).subList(OPTIONS, arguments.length)) {
            PlantedBug bug = PlantedBug.read(Path.of(patch));
            Path classes = shared.resolve(bug.name());
            if (isFirst(classes)) {
                hunt.report(bug, root, classes);
            }
        }
    }

    private static boolean isFirst(Path folder) throws IOException {
        try {
            Files.createDirectory(folder);
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        }
    }

    private void report(PlantedBug bug, Path root, Path classes) throws IOException {
        Planting planted;
        try {
            planted = Planting.of(bug, root, classes);
        } catch (IllegalArgumentException e) {
            System.out.println(bug.name() + "\tnot planted: " + oneLine(e.toString()));
            return;
        }
        System.out.println(bug.name() + "\t" + hunted(bug));
        try {
            planted.close();
        } catch (IllegalArgumentException _) { // HotSpot 25.0.3 cannot redefine some records a second time.
            System.exit(RESTART);
        }
    }

    private String hunted(PlantedBug bug) {
        long begunNanos = System.nanoTime();
        Simulation.Part part = bug.runs().part();
        long runs = part == Simulation.Part.REPAIRS ? REPAIR_RUNS_PER_SEED * seeds : seeds;
        for (long run = 0; run < runs; run++) {
            long seed = bug.runs().firstSeed() + run * bug.runs().seedStep();
            Scenario chosen = Scenario.of(seed, EnumSet.allOf(Fault.class), span);
            Scenario scenario = bug.faults().isEmpty() ? chosen : chosen.withFaults(bug.faults());
            if (Simulation.run(scenario, EnumSet.of(part)) instanceof Verdict.Broken broken) {
                return "killed\t" + seed + "\t" + seconds(begunNanos) + "\t"
                        + oneLine(broken.what());
            }
        }
        return "survived\t" + runs + "\t" + seconds(begunNanos);
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\s+", " ");
    }

    private static String seconds(long begunNanos) {
        return "%.1f".formatted((System.nanoTime() - begunNanos) / 1e9);
    }
}
