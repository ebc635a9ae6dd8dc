// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.outages;

import io.jangada.benchmarks.servers.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Keeps a cluster of etcd and one of Jangada running, and gives them the same fault in turn. Main thread. */
@Command(name = "verification/benchmarks/outages", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "The longest time without a write after a fault, beside etcd: three members on loopback, and a client",
    "for each that puts, waits up to 200 ms for the response, and pauses for 10 ms.", ""})
public final class Outages implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final Duration BEFORE = Duration.ofSeconds(1);
    private static final Duration LOSSY = Duration.ofSeconds(1);
    private static final Duration AFTER = Duration.ofSeconds(3);

    @Option(names = "--fault", defaultValue = "KILL", description = "KILL: SIGKILL for the leader. DROP: half of the bytes between the members are dropped for 1 s. DROP_AT_PORT: the same, but only at the leader's port (default: ${DEFAULT-VALUE}).")
    private Fault fault = Fault.KILL;

    @Option(names = "--runs", defaultValue = "10", description = "Faults for each cluster (default: ${DEFAULT-VALUE}).")
    private int runCount;

    @Option(names = "--value-bytes", defaultValue = "256", description = "Size of a value (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(names = "--etcd", defaultValue = "etcd", description = "etcd's program (default: ${DEFAULT-VALUE}).")
    private String etcd = "";

    @Option(names = "--jangada", defaultValue = "./jangada", description = "Jangada's program (default: ${DEFAULT-VALUE}).")
    private String jangada = "";

    @Option(names = "--base-port", defaultValue = "23790", description = "The first of 24 ports (default: ${DEFAULT-VALUE}).")
    private int basePort;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Runs the program and ends the process. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Outages()).setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    /** Measures with the given options and prints the result. Returns 1 if a cluster failed. */
    @Override
    public Integer call() throws InterruptedException {
        if (runCount < 1 || valueBytes < 0) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--runs " + runCount
                    + " is below 1, or --value-bytes " + valueBytes + " is below 0");
        }
        try {
            Path home = Files.createTempDirectory("outages");
            compare(home);
            try (Stream<Path> files = Files.walk(home)) {
                for (Path file : files.toList().reversed()) {
                    Files.delete(file);
                }
            }
            return 0;
        } catch (IOException failed) {
            spec.commandLine().getErr().println("outages: " + failed.getMessage());
            return 1;
        }
    }

    private void compare(Path home) throws IOException, InterruptedException {
        try (Cluster theirs = new Cluster(List.of(etcd),
                Files.createDirectory(home.resolve("etcd")), basePort, MEMBERS, valueBytes);
                Cluster ours = new Cluster(List.of(jangada, "server"),
                        Files.createDirectory(home.resolve("jangada")),
                        basePort + MEMBERS * Cluster.PORTS_PER_MEMBER, MEMBERS,
                        valueBytes)) {
            if (fault != Fault.KILL) {
                theirs.addRelays();
                ours.addRelays();
            }
            long[] theirMillis = new long[runCount];
            long[] ourMillis = new long[runCount];
            for (int run = 0; run < runCount; run++) {
                theirMillis[run] = measure(theirs).toMillis();
                ourMillis[run] = measure(ours).toMillis();
                spec.commandLine().getErr().println("run " + (run + 1) + ": etcd "
                        + theirMillis[run] + " ms, Jangada " + ourMillis[run]
                        + " ms; crashed members: "
                        + theirs.crashed() + " and " + ours.crashed());
                if (fault == Fault.KILL && theirs.crashed() + ours.crashed() > 0) {
                    throw new IOException("a member has crashed; the logs are in " + home);
                }
            }
            spec.commandLine().getOut().printf(Locale.ROOT,
                    "medians: etcd %.0f ms, Jangada %.0f ms, ratio %.2f%n", median(theirMillis),
                    median(ourMillis), median(ourMillis) / median(theirMillis));
        }
    }

    private Duration measure(Cluster cluster) throws IOException, InterruptedException {
        cluster.startAll();
        try (Writers writers = new Writers(cluster.clients())) {
            Thread.sleep(BEFORE);
            int leader = cluster.leader();
            long beginNanos = System.nanoTime();
            switch (fault) {
                case KILL -> cluster.kill(leader);
                case DROP -> cluster.dropAt(_ -> true, LOSSY);
                case DROP_AT_PORT -> cluster.dropAt(member -> member == leader, LOSSY);
            }
            Thread.sleep(AFTER);
            return writers.longestGapSince(beginNanos);
        }
    }

    private static double median(long[] values) {
        long[] sorted = Arrays.stream(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2.0;
    }
}
