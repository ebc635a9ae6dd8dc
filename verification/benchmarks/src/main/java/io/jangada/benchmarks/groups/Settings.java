// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that all trials share. Picocli sets them before the first trial. */
final class Settings {
    /** What a trial can measure after the start. */
    enum Phase {
        IDLE, HEAP, KILL, BUSY
    }

    @Option(names = "--phases", split = ",", defaultValue = "IDLE,HEAP,KILL,BUSY", description = "What to measure after the start (default: ${DEFAULT-VALUE}).")
    List<Phase> phases = new ArrayList<>();

    @Option(names = "--rest", defaultValue = "20", description = "Seconds between the start and the next phase (default: ${DEFAULT-VALUE}).")
    int restSeconds;

    @Option(names = "--idle", defaultValue = "8", description = "Seconds measured without load (default: ${DEFAULT-VALUE}).")
    int idleSeconds;

    @Option(names = "--settle", defaultValue = "30", description = "Seconds of load on each cluster before its first window (default: ${DEFAULT-VALUE}).")
    int settleSeconds;

    @Option(names = "--rounds", defaultValue = "7", description = "Windows of load, of one second each, for each cluster (default: ${DEFAULT-VALUE}).")
    int roundCount;

    @Option(names = "--patience", defaultValue = "120", description = "A system gives up if a step takes more seconds (default: ${DEFAULT-VALUE}).")
    int patienceSeconds;

    @Option(names = "--threads-max", defaultValue = "4000", description = "A system gives up if a host has more threads (default: ${DEFAULT-VALUE}).")
    int threadsMax;

    @Option(names = "--memory-max", defaultValue = "4096", description = "A system gives up if a host has more resident MiB. The heap may take half (default: ${DEFAULT-VALUE}).")
    int residentMibMax;

    @Option(names = "--jvm-option", description = "An option for the JVMs of the hosts, such as -XX:StartFlightRecording=filename=%%p.jfr. You can repeat it.")
    List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--directory", defaultValue = "${sys:java.io.tmpdir}", description = "The hosts keep their files below it (default: ${DEFAULT-VALUE}).")
    Path directory = Path.of("");

    @Option(names = "--keep", description = "Keep the files and logs of the hosts.")
    boolean keepsFiles;
}
