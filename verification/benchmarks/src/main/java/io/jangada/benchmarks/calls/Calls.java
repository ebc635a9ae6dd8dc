// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import static java.util.Objects.requireNonNull;

import io.jangada.benchmarks.calls.Case.Library;
import io.jangada.benchmarks.calls.Case.Operation;
import io.jangada.benchmarks.calls.Case.Place;
import io.jangada.benchmarks.replication.MeasuredProcess;
import io.jangada.benchmarks.servers.Medians;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Times the library's calls, each beside a {@linkplain Case#baseline baseline}. Each library has a JVM with the options of this one. Main thread. */
@Command(name = "verification/benchmarks/calls", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Times each call of the library, in the process and remotely, with a small and a large input.",
    "Calls, reads and snapshots run beside SOFAJRaft. Needs Linux.", ""})
public final class Calls implements Callable<Integer> {
    @Option(names = "--seed", defaultValue = "1", description = "Chooses the sizes and the bytes of the inputs (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(names = "--operations", split = ",", description = "Operations to measure, with their baselines: ${COMPLETION-CANDIDATES} (default: all).")
    private Set<Operation> operations = EnumSet.allOf(Operation.class);

    @Option(names = "--rounds", defaultValue = "3", description = "How often each case is measured (default: ${DEFAULT-VALUE}).")
    private int roundCount;

    @Option(names = "--warm-up", defaultValue = "1", description = "Rounds before those, which do not count (default: ${DEFAULT-VALUE}).")
    private int warmUpCount;

    @Option(names = "--window", defaultValue = "600", description = "Milliseconds of each measurement (default: ${DEFAULT-VALUE}).")
    private int windowMillis;

    @Option(names = "--without-jraft", description = "Measures only Jangada.")
    private boolean isAlone;

    @Option(names = "--directory", description = "Parent directory for the members' files (default: the temporary directory).")
    private @Nullable Path directory;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final Map<Library, MeasuredProcess> processes = new EnumMap<>(Library.class);
    private final Map<Case, List<Sample>> samples = new LinkedHashMap<>();

    /** Runs the program and ends the process. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Calls()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** Measures and prints the table. Returns 1, and prints no table, if a result was wrong. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        if (roundCount < 1 || warmUpCount < 0 || windowMillis < 0) {
            throw new CommandLine.ParameterException(spec.commandLine(),
                    "--rounds must be at least 1, and --warm-up and --window at least 0");
        }
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> callSizes = List.of(random.nextInt(16, 256),
                random.nextInt(LibraryRun.CALL_BYTES_MAX / 2, LibraryRun.CALL_BYTES_MAX));
        List<Integer> stateSizes = List.of(random.nextInt(64 << 10, 256 << 10),
                random.nextInt(16 << 20, 32 << 20));
        try {
            measure(cases(callSizes, List.of(Place.values()), false));
            for (int bytes : stateSizes) {
                measure(cases(List.of(bytes), List.of(Place.LOCAL), true));
            }
            for (MeasuredProcess process : processes.values()) {
                process.finish();
            }
            print(spec.commandLine().getOut());
            return 0;
        } catch (IOException failed) {
            spec.commandLine().getErr().println("calls: " + failed.getMessage());
            return 1;
        } finally {
            for (MeasuredProcess process : processes.values()) {
                process.close();
            }
        }
    }

    /** The chosen cases, each shortly after its baseline. */
    private List<Case> cases(List<Integer> sizes, List<Place> places, boolean isAboutSnapshots) {
        return sizes.stream()
                .flatMap(bytes -> places.stream().flatMap(place -> operations.stream().sorted()
                        .filter(operation -> operation.isAboutSnapshots() == isAboutSnapshots)
                        .map(operation -> new Case(Library.JANGADA, operation, place, bytes))))
                .flatMap(one -> Stream.of(one.baseline(), one)).distinct()
                .filter(one -> !isAlone || one.library() == Library.JANGADA).toList();
    }

    /* Every other round runs backwards, so that a warming JVM favors neither side of a comparison. */
    private void measure(List<Case> cases) throws IOException {
        for (int round = -warmUpCount; round < roundCount; round++) {
            for (Case one : round % 2 == 0 ? cases : cases.reversed()) {
                Sample sample = process(one.library()).ask(one.line(), Sample::parse);
                spec.commandLine().getErr().println(one.line() + ": " + sample);
                if (round >= 0) {
                    samples.computeIfAbsent(one, _ -> new ArrayList<>()).add(sample);
                }
            }
        }
    }

    private MeasuredProcess process(Library library) throws IOException {
        if (!processes.containsKey(library)) {
            Path home = directory == null
                    ? Files.createTempDirectory("calls")
                    : Files.createTempDirectory(directory, "calls");
            List<String> words = new ArrayList<>();
            words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
            words.addAll(List.of("-cp", System.getProperty("java.class.path"),
                    LibraryRun.class.getName(), home.toString(), Long.toString(seed),
                    Integer.toString(windowMillis)));
            processes.put(library, MeasuredProcess.start(library.name(), home, words));
        }
        return requireNonNull(processes.get(library));
    }

    private void print(PrintWriter out) {
        out.printf(Locale.ROOT,
                """
                        Seed %d; medians of %d rounds with windows of %d ms. Times are in microseconds for each operation.
                        JIT compilation is left out. It took %.0f %% of the CPU time in the median window.

                        | operation | caller | bytes | CPU | p50 | p99 | baseline | CPU | p50 | p99 | CPU / baseline's |
                        |---|---|--:|--:|--:|--:|---|--:|--:|--:|--:|
                        """,
                seed, roundCount, windowMillis, 100 * Medians.of(
                        samples.values().stream().flatMap(List::stream).toList(),
                        Sample::compilerShare));
        samples.keySet().stream()
                .filter(one -> one.library() == Library.JANGADA
                        && operations.contains(one.operation()))
                .sorted(Comparator.comparing(Case::operation).thenComparing(Case::place))
                .forEach(one -> out.println(row(one)));
        out.flush();
    }

    private String row(Case one) {
        List<Sample> own = requireNonNull(samples.get(one));
        Case baseline = one.baseline();
        List<Sample> other = samples.get(baseline);
        return String.format(Locale.ROOT, "| %s | %s | %,d | %s | %s |", one.operation().title(),
                one.place().name().toLowerCase(Locale.ROOT), one.bytes(), cells(own), other == null
                        ? "| | | |"
                        : (baseline.library() == Library.JRAFT
                                ? "SOFAJRaft"
                                : baseline.operation().title()) + " | " + cells(other) + " | "
                                + Medians.ratio(own, other, Sample::cpuMicros));
    }

    private static String cells(List<Sample> runs) {
        return String.format(Locale.ROOT, "%,.1f | %,.0f | %,.0f",
                Medians.of(runs, Sample::cpuMicros), Medians.of(runs, Sample::p50Micros),
                Medians.of(runs, Sample::p99Micros));
    }
}
