// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import io.jangada.cli.internal.chart.PodStart;
import io.jangada.cli.log.Logging;
import io.jangada.cli.print.StandardError;
import io.jangada.cli.tracing.Collector;
import io.jangada.server.DiskFailedException;
import io.jangada.server.EtcdServer;
import io.jangada.server.RebuildNeededException;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagHelp;
import io.jangada.server.config.FlagSyntaxException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.TracingConfig;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.server.internal.text.ScriptMessages;
import io.jangada.server.internal.trace.Sampler;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Runs one member until it is asked to stop. It has etcd's flags, in Go's syntax. Exit code 2 means that they are malformed. */
@Command(name = "server", description = "Run a cluster member. Accepts etcd's flags.")
public final class ServerCommand implements Callable<Integer> {
    private static final Logger LOGGER = LoggerFactory.getLogger(ServerCommand.class);
    private static final int FAILED = 1;
    private static final int BAD_SYNTAX = 2;
    /** How long a member that has failed waits for the log's outputs, and then for standard error. */
    private static final Duration LAST_WORDS_MAX = Duration.ofSeconds(5);
    /** How long a member that was asked to stop waits for the log's outputs. */
    private static final Duration FLUSH_MAX = Duration.ofSeconds(1);
    /** Set by {@code bin/etcd}. Its callers may be scripts that read the log, and not the exit code. */
    private static final String PROGRAM_VARIABLE = "JANGADA_PROGRAM";

    @Unmatched
    private List<String> arguments = new ArrayList<>();

    /** The main thread writes it before it ends the process. */
    private volatile boolean failed;
    /** The main thread writes it at each start; the JVM's shutdown hook reads it. */
    private volatile @Nullable EtcdServer server;
    /** The main thread writes it before the first start; the JVM's shutdown hook reads it. */
    private volatile @Nullable Collector collector;

    /**
     * Runs the command without picocli, the parser of the other commands: loading picocli would take a tenth of the start. Returns the exit
     * code.
     */
    public static int execute(List<String> arguments) {
        ServerCommand command = new ServerCommand();
        command.arguments = arguments;
        try {
            return command.call();
        } catch (ConfigException | StartException | InterruptedException | RuntimeException e) {
            return report(e);
        }
    }

    /* The process must end even if nobody reads standard error, so that its supervisor can start it again. */
    private static int report(Exception failure) {
        Logging.flush(LAST_WORDS_MAX);
        return CompletableFuture
                .supplyAsync(() -> StandardError.report(failure, "jangada: "),
                        Thread.ofPlatform().daemon().name("last-words")::start)
                .completeOnTimeout(FAILED, LAST_WORDS_MAX.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /** Starts a member as the command does, so that a training records the same classes. The caller closes the member. */
    public static EtcdServer startForTraining(List<String> arguments)
            throws FlagSyntaxException, ConfigException, StartException {
        ServerCommand command = new ServerCommand();
        command.start(FlagValues.of(FlagArguments.parse(arguments), Map.of()), Map.of());
        return Objects.requireNonNull(command.server);
    }

    @Override
    public Integer call() throws ConfigException, StartException, InterruptedException {
        FlagArguments parsed;
        try {
            parsed = FlagArguments.parse(arguments);
        } catch (FlagSyntaxException malformed) {
            StandardError.say("jangada: " + malformed.getMessage()
                    + " (see: jangada server --help)");
            return BAD_SYNTAX;
        }
        if (parsed.asksForHelp()) {
            System.out.print(FlagHelp.text());
            return 0;
        }
        if (parsed.values().getOrDefault("version", "false").equals("true")) {
            VersionLines.print();
            return 0;
        }
        try {
            return run(FlagValues.of(parsed, System.getenv()));
        } catch (StartException | IllegalStateException ended) {
            if ("etcd".equals(System.getenv(PROGRAM_VARIABLE))) {
                ScriptMessages.cannotRun(String.valueOf(ended.getMessage()));
            }
            throw ended;
        }
    }

    /* By default, the JVM remembers the addresses of a name for 30 s, and an unknown name for 10 s. In that time, a member that returns at
     * a new address would not be found. */
    private static void disableNameCache() {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    private int run(FlagValues flags)
            throws ConfigException, StartException, InterruptedException {
        // Before the start, since the member logs and may serve before that has returned.
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
        boolean hasStopped = false;
        try {
            serve(start(flags, System.getenv()));
            hasStopped = true;
            return 0;
        } finally {
            failed = !hasStopped;
        }
    }

    /** Returns when the member has stopped without a failure. */
    private void serve(Setup setup) throws StartException, InterruptedException {
        OldGeneration.collectWhenDoubled();
        Restarts restarts = new Restarts(System::nanoTime);
        while (true) {
            try {
                Objects.requireNonNull(server).stopped().get();
                return;
            } catch (ExecutionException e) {
                Throwable why = e.getCause() == null ? e : e.getCause();
                if (!(why instanceof RebuildNeededException
                        || why instanceof DiskFailedException)) {
                    throw new IllegalStateException("the member stopped: " + why.getMessage(),
                            why);
                }
                server = startAgain(setup.config(), setup.options(), restarts);
            }
        }
    }

    private record Setup(ServerConfig config, ServerOptions options) {}

    private Setup start(FlagValues flags, Map<String, String> environment)
            throws ConfigException, StartException {
        LogFlags log = LogFlags.of(flags);
        ServerConfig config = ServerFlags.config(flags);
        ServerOptions options = ServerOptions.of(flags);
        Optional<TracingConfig> tracing = TracingConfig.of(flags);
        log.configure();
        disableNameCache();
        flags.notes().forEach(LOGGER::warn);
        if (tracing.isPresent()) {
            collector = new Collector(tracing.get(), flags.text("distributed-tracing-instance-id"));
        }
        if (environment.containsKey(PodStart.VARIABLE)) {
            PodStart pod = new PodStart(flags, environment);
            EtcdServer first = startFirst(pod.awaitConfig(), options);
            CompletableFuture<?> _ = first.ready().thenRunAsync(pod::finish);
            return new Setup(pod.restartConfig(), options);
        }
        if (flags.bool("force-new-cluster")) { // Only here: a restart within the process must keep the members that were added since.
            ForcedCluster.begin(config);
        }
        EtcdServer _ = startFirst(config, options);
        return new Setup(config, options);
    }

    private EtcdServer startFirst(ServerConfig config, ServerOptions options)
            throws StartException {
        EtcdServer first = started(config, options);
        server = first;
        logStart(config);
        SizesLine.log(config);
        return first;
    }

    /* The settings have the names of their flags, as in etcd's first log line. None of them is a secret. */
    private static void logStart(ServerConfig config) {
        LOGGER.info("started name={} version={} data-dir={} listen-client-urls={}"
                + " listen-peer-urls={} heartbeat-interval={} election-timeout={} snapshot-count={}"
                + " snapshot-catchup-entries={} quota-backend-bytes={} max-request-bytes={}"
                + " v2-deprecation={}",
                config.name(), VersionLines.jangadaVersion(), config.dataDir().toAbsolutePath(),
                joined(config.listenClientUrls()), joined(config.listenPeerUrls()),
                config.heartbeatIntervalMillis(), config.electionTimeoutMillis(),
                config.snapshotCount(), config.snapshotCatchUpEntries(),
                config.quotaBackendBytes(), config.maxRequestBytes(),
                "write-only");
    }

    private EtcdServer started(ServerConfig config, ServerOptions options) throws StartException {
        EtcdServer started = EtcdServer.startTraced(config, options,
                Objects.requireNonNullElse(collector, Sampler.NONE));
        String systemd = System.getenv().getOrDefault(SystemdNotice.VARIABLE, "");
        CompletableFuture<?> _ = started.ready()
                .thenRunAsync(() -> SystemdNotice.ready(systemd));
        return started;
    }

    /* A failed disk may also prevent the restart. So the member tries again, unless the reason is permanent. */
    private EtcdServer startAgain(ServerConfig config, ServerOptions options, Restarts restarts)
            throws StartException, InterruptedException {
        while (true) {
            Duration pause = restarts.pause();
            LOGGER.warn(
                    "the member starts again pause={}s hint=\"{}\"", pause.toSeconds(),
                    "the member restarts"
                            + " automatically after a disk failure, or to rebuild its database");
            Thread.sleep(pause);
            try {
                return started(config, options);
            } catch (StartException refused) {
                if (!DiskFailedException.mayPass(refused)) {
                    throw refused;
                }
                LOGGER.error("the member could not restart, and will retry: {}",
                        refused.getMessage());
            }
        }
    }

    /** Runs in the JVM's shutdown hook. After a signal, the JVM would exit with an error code; only halt() can return 0 here. */
    private void stop() {
        EtcdServer present = server;
        if (present != null) {
            LOGGER.info("stopping");
            present.close();
            Optional.ofNullable(collector).ifPresent(Collector::close);
            LOGGER.info("stopped");
        }
        Logging.flush(FLUSH_MAX);
        if (!failed) {
            Runtime.getRuntime().halt(0);
        }
    }

    private static String joined(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::text).collect(Collectors.joining(","));
    }
}
