// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

import io.jangada.benchmarks.load.Directories;
import io.jangada.benchmarks.servers.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of the large store's benchmark, and its program. Main thread. */
@Command(name = "verification/benchmarks/large", mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true, description = {
    "Fills a member of each server with gigabytes, and measures requests and maintenance.", ""})
public final class Large implements Callable<Integer> {
    private static final int KEYS_PER_GIGABYTE = 500_000;

    @Option(names = "--gigabytes", description = "The size of the store; 2 means a million keys with 2 KiB each.")
    double gigabytes = 2;
    @Option(names = "--servers", split = ",", defaultValue = "jangada", description = "etcd, jangada, or NAME=PROGRAM for another build of Jangada.")
    List<String> servers = List.of();
    @Option(names = "--steps", split = ",", description = "The steps to run. Without fill, the run uses the store that an earlier run left in --dir.")
    Set<Step> steps = EnumSet.allOf(Step.class);
    @Option(names = "--alternate-gets", description = "In place of the steps: measures gets from the stores of an earlier run, with the servers in turn, with and without the memory limit.")
    boolean alternatesGets;
    @Option(names = "--values", description = "random or objects.")
    Values values = Values.RANDOM;
    @Option(names = "--requests", description = "The number of puts or gets in a measurement, and in its warm-up.")
    int requestCount = 50_000;
    @Option(names = "--members", description = "Members join until the cluster has this size, or the disk holds no more.")
    int membersMax = 3;
    @Option(names = "--memory-mib", description = "The memory limit of each member, with its page cache.")
    long memoryMib = 2_048;
    @Option(names = "--limit-etcd", description = "Gives etcd the memory limit too.")
    boolean limitsEtcd;
    @Option(names = "--dir", defaultValue = "${env:TMPDIR:-/tmp}", description = "Gets a directory large-NAME for each server.")
    Path parent = Path.of("");
    @Option(names = "--delete", description = "Deletes a server's directory if all its steps have passed.")
    boolean deletes;
    @Option(names = "--base-port", description = "The first port; each server takes 24. Keep it, and the order of --servers, when you use a store again.")
    int basePort = 23_890;
    @Option(names = "--etcd", description = "etcd's program; etcdctl and etcdutl must be beside it.")
    String etcd = "etcd";
    @Option(names = "--jangada", description = "Jangada's program.")
    String jangada = "./jangada";
    @Option(names = "--flag", description = "One more flag for all servers.")
    List<String> flags = new ArrayList<>();
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Runs the program and exits; the status is 1 if a step has failed. */
    public static void main(String[] arguments) {
        Thread killer = new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly));
        Runtime.getRuntime().addShutdownHook(killer);
        System.exit(new CommandLine(new Large()).setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true).execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        require("--gigabytes", gigabytes, 0.01, 1_000);
        require("--requests", requestCount, 100, 100_000_000);
        require("--members", membersMax, 2, Members.COUNT_MAX);
        require("--memory-mib", (double) memoryMib, 192, 1 << 20);
        Report report = new Report(spec.commandLine().getOut());
        List<Server> all = servers.stream().map(this::server).toList();
        for (List<Server> together : alternatesGets
                ? List.of(all)
                : all.stream().map(List::of).toList()) {
            try {
                run(together, report);
            } catch (IOException failed) {
                report.failed("run", failed);
            }
        }
        report.printTable();
        return report.failureCount() == 0 ? 0 : 1;
    }

    private void run(List<Server> together, Report report)
            throws IOException, InterruptedException {
        int failuresBefore = report.failureCount();
        if (alternatesGets) {
            new AlternatingGets(this, report).run(together);
        } else {
            try (Members members = members(together.getFirst(), report)) {
                new Trial(this, members, report).run();
            }
        }
        for (Server server : together) {
            report.turnTo(server.name());
            if (deletes && report.failureCount() == failuresBefore) {
                Directories.remove(home(server));
            } else {
                report.say("the store and the logs stay in " + home(server));
            }
        }
    }

    /** Turns the report to {@code server}. The caller closes the result. */
    Members members(Server server, Report report) throws IOException, InterruptedException {
        report.turnTo(server.name());
        return new Members(this, server, Files.createDirectories(home(server)), report);
    }

    private Path home(Server server) {
        return parent.toAbsolutePath().resolve("large-" + server.name());
    }

    int keyCount() {
        return (int) Math.round(gigabytes * KEYS_PER_GIGABYTE / Requests.FILL_KEYS)
                * Requests.FILL_KEYS;
    }

    private Server server(String text) {
        int port = basePort + servers.indexOf(text) * Members.PORT_COUNT;
        String[] parts = text.split("=", 2);
        if (parts.length == 2 && parts[0].matches("[\\w.-]+")) {
            return new Server(parts[0], parts[1], port);
        }
        return switch (text) {
            case "etcd" -> new Server(text, etcd, port);
            case "jangada" -> new Server(text, jangada, port);
            default -> throw new ParameterException(spec.commandLine(),
                    "--servers has " + text + ", which is not etcd, jangada or NAME=PROGRAM");
        };
    }

    private void require(String option, double value, double min, double max) {
        if (!(value >= min && value <= max)) {
            throw new ParameterException(spec.commandLine(),
                    option + " is " + value + ", not between " + min + " and " + max);
        }
    }
}
