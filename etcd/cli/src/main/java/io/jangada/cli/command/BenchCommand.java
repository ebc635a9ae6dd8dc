// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.cli.bench.Bench;
import io.jangada.cli.bench.Endpoints;
import io.jangada.cli.bench.Keys;
import io.jangada.cli.bench.Pace;
import io.jangada.cli.bench.Report;
import io.jangada.cli.bench.Reports;
import io.jangada.cli.bench.Workload;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a cluster under load. Failed requests are part of the result, and do not change the exit code. */
@Command(name = "bench", description = "Measure the throughput and latency of any etcd v3 cluster. The writes stay in the history until compaction.", mixinStandardHelpOptions = true, sortOptions = false)
public final class BenchCommand implements Callable<Integer> {
    /** The members that receive the requests. */
    private enum Target {
        ALL, LEADER
    }

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private BenchOptions options = new BenchOptions();

    @Option(names = "--target", paramLabel = "MEMBERS", defaultValue = "all", description = "Endpoints that receive the load: all (default) or leader.")
    private String target = "";

    @Option(names = "--await", paramLabel = "SECONDS", defaultValue = "10", description = "How long to wait for all endpoints to become available (default: ${DEFAULT-VALUE}).")
    private int awaitSeconds;

    @Option(names = "--keep-keys", description = "Overwrite existing keys and keep them afterwards. By default, --prefix must contain no keys, and the benchmark deletes its keys at the end.")
    private boolean keepsKeys;

    @Option(names = "--no-preload", description = "Do not write the keys before a read benchmark.")
    private boolean skipsPreload;

    @Option(names = "--plot", paramLabel = "FILE", description = "Write an HTML plot of latency against throughput.")
    private @Nullable Path plot;

    @Option(names = "--json", description = "Print one JSON line per run, like -w json.")
    private boolean printsJson;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Workload workload = options.workload();
        List<Pace> paces = options.paces();
        Bench.Settings settings = options.settings();
        Target chosen = BenchOptions.oneOf("--target", target, Target.values());
        requireWritablePlot();
        return client.run((all, printer) -> {
            if (printer.format() == Format.FIELDS || printer.format() == Format.PROTOBUF) {
                throw CommandFailure.badFeature(
                        "bench supports only the output formats simple, table and json");
            }
            Endpoints.await(all, workload.keys().key(0), Duration.ofSeconds(awaitSeconds));
            if (!keepsKeys) {
                CheckedLoad.requireNone(all, options.prefix());
            }
            try (EtcdClient etcd = all
                    .of(chosen == Target.ALL ? all.endpoints() : Endpoints.ofLeader(all))) {
                Bench bench = new Bench(etcd, workload, settings);
                if (!skipsPreload) {
                    bench.preload();
                }
                report(measure(bench, paces, settings), printer);
            } finally {
                if (!keepsKeys) {
                    delete(all, workload.keys());
                }
            }
        });
    }

    /* Before the runs, which may take long. */
    private void requireWritablePlot() {
        if (plot == null) {
            return;
        }
        Path written = Files.exists(plot) ? plot : plot.toAbsolutePath().resolveSibling(".");
        if (Files.isDirectory(plot) || !Files.isWritable(written)) {
            throw CommandFailure
                    .badArguments("cannot write the --plot file " + plot + ": choose a file in an"
                            + " existing, writable directory");
        }
    }

    private static Reports measure(Bench bench, List<Pace> paces, Bench.Settings settings)
            throws IOException, InterruptedException {
        int seconds = settings.warmUpSeconds() + settings.seconds();
        List<Report> reports = new ArrayList<>();
        for (Pace pace : paces) {
            Progress progress = Progress.onTerminal(pace.text());
            reports.add(bench.run(pace, second -> progress.show(second, seconds, seconds + " s")));
            progress.end();
        }
        return new Reports(reports);
    }

    private void report(Reports reports, Printer printer) throws IOException {
        if (printsJson || printer.format() == Format.JSON) {
            reports.all().forEach(one -> printer.say(one.json()));
        } else {
            printer.print(reports.table());
        }
        if (plot != null) {
            Files.writeString(plot, reports.page());
        }
    }

    private static void delete(EtcdClient etcd, Keys keys) {
        etcd.kv().deleteRange(
                DeleteRangeRequest.newBuilder().setKey(keys.key(0)).setRangeEnd(keys.end())
                        .build());
    }
}
