// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.jangada.benchmarks.load.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the comparison of servers, and its program. Main thread. */
@Command(name = "verification/benchmarks/compare", mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true, description = {
    "Starts a cluster of each server on loopback, gives them the same load in turn, and prints the medians.",
    ""})
public final class Compare implements Callable<Integer> {
    private static final String PLAIN_WORKLOADS = "first:1,put:256,put:1,put:500/s,range:256,serializable:256,txn:64,watch:16,kubernetes:64,new:256";
    private static final String DEPLOYED_WORKLOADS = "page:9,pagekeys:9,putpage:9,putpagekeys:9,put:256,put:500/s,list:9,keys:9,range:256,update:64,watch:16,put:20/s,idle";

    @Option(names = "--deployed", description = "Measures the main table: mutual TLS, deadlines, and keys and values like those of Kubernetes.")
    boolean isDeployed;
    @Option(names = "--keys", description = "The number of keys, with --deployed.")
    int keys = 50_000;
    @Option(names = "--values", split = ",", defaultValue = "random,objects", description = "The kinds of values, with --deployed.")
    List<Values> values = List.of();
    @Option(names = "--separate-http", description = "Gives all servers --listen-client-http-urls, so their client ports serve only gRPC.")
    boolean isHttpSeparate;
    @Option(names = "--round-trips", split = ",", paramLabel = "MS", description = "With --deployed: puts relays between the members, and measures at each of these round-trip times.")
    List<Integer> roundTripsMillis = new ArrayList<>();
    @Option(names = "--control-plane", paramLabel = "SECONDS", description = "With --deployed: runs an idle Kubernetes control plane in place of the workloads, and measures after this time. Needs kube-apiserver, kube-controller-manager and kube-scheduler on PATH.")
    int controlPlaneSeconds;
    @Option(names = "--await", paramLabel = "PID", description = "With --control-plane: measures only after this process has exited.")
    List<Long> awaitedPids = new ArrayList<>();
    @Option(names = "--runs", description = "Runs of each workload, with the servers in turn.")
    int runs = 3;
    @Option(names = "--seconds", description = "The length of a run. Default: 5, or 3 with --deployed.")
    private @Nullable Integer seconds;
    @Option(names = "--light-seconds", description = "With --deployed: the length of a run with a control plane, or with at most 20 requests per second.")
    int lightSeconds = 15;
    @Option(names = "--rest", paramLabel = "SECONDS", description = "With --deployed: lets all clusters rest for this time after each run of the workloads, and then measures their memory.")
    int restSeconds;
    @Option(names = "--warm-up", description = "The least seconds of load before the runs of a workload. Default: 3, or 2 with --deployed.")
    private @Nullable Integer warmUpSeconds;
    @Option(names = "--settle", description = "The warm-up goes on until the compilers are nearly idle, but not beyond these seconds. With --deployed, all workloads share them, and each stage of the small store gets 0.6 as many before.")
    int settleSeconds = 90;
    @Option(names = "--members", split = ",", defaultValue = "3", description = "The sizes of the clusters.")
    List<Integer> sizes = List.of();
    @Option(names = "--servers", split = ",", defaultValue = "etcd,jangada", description = Program.HELP)
    List<String> servers = List.of();
    @Option(names = "--workloads", split = ",", description = "idle, OPERATION:CLIENTS or OPERATION:RATE/s; verification/benchmarks/README.md describes the operations. Default: "
            + PLAIN_WORKLOADS + "; with --deployed: " + DEPLOYED_WORKLOADS)
    private @Nullable List<Workload> workloads;
    @Option(names = "--value-bytes", description = "The size of a value; not for first and kubernetes. Default: 256, or 2048 with --deployed.")
    private @Nullable Integer valueBytes;
    @Option(names = "--target", description = "The members that get the requests: all or leader.")
    Target target = Target.ALL;
    @Option(names = "--dir", defaultValue = "${env:TMPDIR:-/tmp}", description = "Where the data directories are made.")
    Path parent = Path.of("");
    @Option(names = "--base-port", description = "The first port; each member takes four.")
    int basePort = 23_790;
    @Option(names = "--etcd", description = "etcd's program.")
    String etcd = "etcd";
    @Option(names = "--jangada", description = "Jangada's program.")
    String jangada = "./jangada";
    @Option(names = "--flag", description = "One more flag for all servers, as in --flag=--snapshot-count=100000.")
    List<String> flags = new ArrayList<>();
    @Option(names = "--json-file", description = "Gets a line for each run: server, members, run and figures.")
    Path jsonFile = Path.of("/dev/null");
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Runs the program and ends the process. */
    public static void main(String[] arguments) {
        Runtime.getRuntime().addShutdownHook(new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Compare()).setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .registerConverter(Workload.class, Workload::parse);
    }

    /** Measures with the given options and prints the result. Returns 1 if a cluster failed. */
    @Override
    public Integer call() throws InterruptedException {
        checkAtLeast("--runs", runs, 1);
        checkAtLeast("--seconds", seconds(), 1);
        checkAtLeast("--value-bytes", valueBytes(), 0);
        checkAtLeast("--keys", keys, PodRequests.RANGE_KEYS);
        checkAtLeast("--light-seconds", lightSeconds, 1);
        checkAtLeast("--rest", restSeconds, 0);
        checkAtLeast("--control-plane", controlPlaneSeconds, 0);
        roundTripsMillis.forEach(millis -> checkAtLeast("--round-trips", millis, 0));
        checkTable();
        sizes.forEach(size -> checkAtLeast("--members", size, 1));
        List<Program> programs = Program.parse(spec.commandLine(), servers, etcd, jangada);
        PrintWriter out = spec.commandLine().getOut();
        try {
            for (Program program : programs) {
                out.println(program.name() + ": " + program.version());
            }
            Path home = Files.createTempDirectory(parent.toAbsolutePath(), "jangada-compare");
            Results results = new Results(this, spec.commandLine().getErr());
            results.announce("the members' data and logs are in " + home
                    + ", and stay there after a failure");
            new Comparison(this, programs, home, results).run();
            out.println("Medians of " + runs + " run(s), on "
                    + Runtime.getRuntime().availableProcessors() + " cores.");
            results.print(out);
            if (results.errors() > 0) {
                throw new IOException(results.errors() + " request(s) have failed");
            }
            Directories.remove(home);
            return 0;
        } catch (IOException failed) {
            spec.commandLine().getErr().println("compare: " + failed);
            return 1;
        }
    }

    int seconds() {
        return Objects.requireNonNullElse(seconds, isDeployed ? 3 : 5);
    }

    int warmUpSeconds() {
        return Objects.requireNonNullElse(warmUpSeconds, isDeployed ? 2 : 3);
    }

    int valueBytes() {
        return Objects.requireNonNullElse(valueBytes, isDeployed ? 2 << 10 : 256);
    }

    List<Workload> workloads() {
        String defaults = isDeployed ? DEPLOYED_WORKLOADS : PLAIN_WORKLOADS;
        return workloads != null
                ? workloads
                : Stream.of(defaults.split(",")).map(Workload::parse).toList();
    }

    private void checkTable() {
        if (controlPlaneSeconds > 0 && (workloads != null || !roundTripsMillis.isEmpty())) {
            throw new CommandLine.ParameterException(spec.commandLine(),
                    "--control-plane does not work with --workloads or --round-trips");
        }
        for (Workload workload : workloads()) {
            if (isDeployed ? !workload.operation().isDeployed() : !workload.operation().isPlain()) {
                throw new CommandLine.ParameterException(spec.commandLine(),
                        "--workloads " + workload.text()
                                + (isDeployed ? " does not work with" : " needs") + " --deployed");
            }
        }
        for (String option : List.of("--keys", "--values", "--round-trips", "--control-plane",
                "--light-seconds", "--rest")) {
            if (!isDeployed && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new CommandLine.ParameterException(spec.commandLine(),
                        option + " needs --deployed");
            }
        }
    }

    private void checkAtLeast(String option, int value, int min) {
        if (value < min) {
            throw new CommandLine.ParameterException(spec.commandLine(),
                    option + " " + value + " is below " + min);
        }
    }
}
