// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures what many groups cost, for one system after the other, and prints a table. Main thread. */
@Command(name = "verification/benchmarks/groups", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Many groups in three processes, beside SOFAJRaft and Apache Ratis: loopback,",
    "logs on disk with fsync, state machines that count. Needs Linux.",
    ""})
public final class Groups implements Callable<Integer> {
    @Option(names = "--systems", split = ",", defaultValue = "JANGADA,JRAFT,RATIS", description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private List<HostSystem> systems = new ArrayList<>();

    @Option(names = "--groups", split = ",", defaultValue = "100,1000,10000", description = "Numbers of groups. A system that cannot start one number skips the larger ones (default: ${DEFAULT-VALUE}).")
    private List<Integer> groupCounts = new ArrayList<>();

    @Mixin
    private Settings settings = new Settings();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Runs the program and ends the process. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Groups()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** Measures with the given options and prints the table. Returns 1 if Jangada gave up. */
    @Override
    public Integer call() throws InterruptedException {
        checkOptions();
        List<Trial> trials = new ArrayList<>();
        boolean hasFailed = false;
        for (HostSystem system : systems) {
            for (int groupCount : new TreeSet<>(groupCounts)) {
                Trial trial = new Trial(system, groupCount, settings, spec.commandLine().getErr());
                trials.add(trial);
                hasFailed |= !trial.run() && system == HostSystem.JANGADA;
                if (!trial.hasStarted()) {
                    break;
                }
            }
        }
        print(trials);
        return hasFailed ? 1 : 0;
    }

    private void checkOptions() {
        groupCounts.forEach(count -> checkAtLeast("--groups", count, 2));
        checkAtLeast("--rest", settings.restSeconds, 0);
        checkAtLeast("--idle", settings.idleSeconds, 1);
        checkAtLeast("--settle", settings.settleSeconds, 0);
        checkAtLeast("--rounds", settings.roundCount, 1);
        checkAtLeast("--patience", settings.patienceSeconds, 1);
        checkAtLeast("--threads-max", settings.threadsMax, 1);
        checkAtLeast("--memory-max", settings.residentMibMax, 64);
        if (!Files.isDirectory(settings.directory)) {
            throw new ParameterException(spec.commandLine(),
                    "--directory " + settings.directory + " is not a directory");
        }
    }

    private void checkAtLeast(String option, int value, int min) {
        if (value < min) {
            throw new ParameterException(spec.commandLine(),
                    option + " is " + value + ", but must be at least " + min);
        }
    }

    private void print(List<Trial> trials) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line("", trials.stream().map(Trial::title)));
        out.println("|---|" + "--:|".repeat(trials.size()));
        for (Row row : Row.values()) {
            if (trials.stream().anyMatch(trial -> !trial.cell(row).isEmpty())) {
                out.println(line(row.title(), trials.stream().map(trial -> trial.cell(row))));
            }
        }
        out.flush();
    }

    private static String line(String title, Stream<String> cells) {
        return cells.collect(Collectors.joining(" | ", "| " + title + " | ", " |"));
    }
}
