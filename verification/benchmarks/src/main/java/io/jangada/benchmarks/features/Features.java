// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.features;

import io.jangada.benchmarks.load.Directories;
import io.jangada.benchmarks.servers.Certificates;
import io.jangada.benchmarks.servers.Program;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the table of features, and its program. Main thread. */
@Command(name = "verification/benchmarks/features", mixinStandardHelpOptions = true, sortOptions = false, showDefaultValues = true, description = {
    "Starts a cluster of each server on loopback, and prints the CPU time and the latency of each feature, with a small and a large input.",
    ""})
public final class Features implements Callable<Integer> {
    private static final int KEYS_MIN = 100;

    @Option(names = "--rows", split = ",", description = "Measures only these rows: txn:large, txn, small, large, or a section that --list shows.")
    private List<String> names = new ArrayList<>();
    @Option(names = "--list", description = "Prints the rows with their sections and inputs, and measures nothing.")
    private boolean isListing;
    @Option(names = "--servers", split = ",", defaultValue = "etcd,jangada", description = Program.HELP
            + " The first is the baseline.")
    private List<String> servers = List.of();
    @Option(names = "--seed", description = "Chooses the sizes of the inputs, the keys and the values.")
    long seed = 1;
    @Option(names = "--keys", description = "The most keys of the store, which have 2 KiB each.")
    int keys = 20_000;
    @Option(names = "--runs", description = "Runs of each row, with the servers in turn.")
    int runs = 3;
    @Option(names = "--seconds", description = "The length of a run.")
    private double seconds = 0.5;
    @Option(names = "--settle", description = "The warm-up goes on until the compilers are nearly idle, but not beyond these seconds for each row, and 20 times as many for the start. 0 skips it.")
    double settleSeconds = 5;
    @Option(names = "--profile", paramLabel = "DIRECTORY", description = "After the runs, repeats each row, and writes a JFR recording of each Jangada member into this directory.")
    @Nullable
    Path profiles;
    @Option(names = "--profile-seconds", description = "The length of a recording.")
    int profileSeconds = 10;
    @Option(names = "--dir", defaultValue = "${env:TMPDIR:-/tmp}", description = "Where the data directories are made.")
    private Path parent = Path.of("");
    @Option(names = "--base-port", description = "The first port; each server takes 20.")
    private int basePort = 24_790;
    @Option(names = "--etcd", description = "etcd's program, with etcdctl and etcdutl beside it.")
    private String etcd = "etcd";
    @Option(names = "--jangada", description = "Jangada's program.")
    private String jangada = "./jangada";
    @Option(names = "--flag", description = "One more flag for all servers.")
    private List<String> flags = new ArrayList<>();
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Runs the program and ends the process. */
    public static void main(String[] arguments) {
        Runtime.getRuntime().addShutdownHook(new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Features()).setOverwrittenOptionsAllowed(true);
    }

    /** Measures with the given options and prints the result. Returns 1 if a row or a cluster failed. */
    @Override
    public Integer call() throws InterruptedException {
        check(runs >= 1, "--runs " + runs + " is below 1");
        check(seconds > 0, "--seconds " + seconds + " is not above 0");
        check(keys >= KEYS_MIN, "--keys " + keys + " is below " + KEYS_MIN);
        List<Row> rows = rows();
        List<Program> programs = Program.parse(spec.commandLine(), servers, etcd, jangada);
        PrintWriter out = spec.commandLine().getOut();
        if (isListing) {
            rows.forEach(row -> out.printf("%-12s %-22s %s%n",
                    row.section().name().toLowerCase(Locale.ROOT), row.name(), row.input()));
            out.flush();
            return 0;
        }
        try {
            for (Program program : programs) {
                out.println(program.name() + ": " + program.version());
            }
            Path home = Files.createTempDirectory(parent.toAbsolutePath(), "jangada-features");
            Table table = new Table(rows, programs.stream().map(Program::name).toList(),
                    spec.commandLine().getErr());
            table.announce("the members' data and logs are in " + home
                    + ", and stay there after a failure");
            measure(programs, home, rows, table);
            out.println("Medians of " + runs + " run(s) with the seed " + seed + ", on "
                    + Runtime.getRuntime().availableProcessors() + " cores.");
            table.print(out);
            if (!table.isComplete()) {
                return 1;
            }
            Directories.remove(home);
            return 0;
        } catch (IOException failed) {
            spec.commandLine().getErr().println("features: " + failed);
            return 1;
        }
    }

    Duration span() {
        return Duration.ofNanos((long) (1e9 * seconds));
    }

    private List<Row> rows() {
        List<Row> all = Row.all(seed, keys);
        names.forEach(name -> check(all.stream().anyMatch(row -> row.isNamed(name)),
                "--rows " + name + " names no row; see --list"));
        return all.stream().filter(row -> names.isEmpty() || names.stream().anyMatch(row::isNamed))
                .toList();
    }

    private void measure(List<Program> programs, Path home, List<Row> rows, Table table)
            throws IOException, InterruptedException {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        List<Site> sites = new ArrayList<>();
        try {
            Certificates tls = new Certificates(home);
            for (Program program : programs) {
                sites.add(new Site(program,
                        Files.createDirectory(home.resolve("server" + sites.size())),
                        basePort + sites.size() * Site.PORT_COUNT, tls, loops.next(), flags));
            }
            new Schedule(this, sites, table).run(rows);
        } finally {
            for (Site site : sites) {
                site.close();
            }
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private void check(boolean holds, String problem) {
        if (!holds) {
            throw new CommandLine.ParameterException(spec.commandLine(), problem);
        }
    }
}
