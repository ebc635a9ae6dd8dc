// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static java.util.Objects.requireNonNull;

import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.lifecycle.StartRehearsal;
import io.jangada.server.internal.text.FileErrors;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back a member with an empty volume until it may bootstrap or join a cluster: see {@link FoundingRules}. The process
 * stays alive meanwhile, since the kubelet delays each restart by up to five minutes. For the starting thread.
 */
public final class PodStart {
    /** The chart sets this variable to the directory with the pod's service account files. */
    public static final String VARIABLE = "JANGADA_SERVICE_ACCOUNT";

    /** The mount point of the pod's volume. */
    static final String VOLUME_VARIABLE = "JANGADA_VOLUME";

    private static final Logger LOGGER = LoggerFactory.getLogger(PodStart.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final PodFlags flags;
    private final Map<String, String> environment;
    private final PodVolume volume;

    /** One round of questions. Its result is empty if the member must wait. */
    private interface Attempt {
        Optional<ServerConfig> run() throws ConfigException, IOException, InterruptedException;
    }

    /** {@code environment} must have {@link #VARIABLE}. */
    public PodStart(FlagValues values, Map<String, String> environment) throws ConfigException {
        this.flags = new PodFlags(values);
        this.environment = Map.copyOf(environment);
        this.volume = new PodVolume(Path.of(environment.getOrDefault(VOLUME_VARIABLE, ".")));
        flags.refuseForcing();
    }

    /** The configuration for later starts within this process. It never founds a cluster, even if the data has vanished. */
    public ServerConfig restartConfig() throws ConfigException {
        return flags.joining();
    }

    /** Blocks until the member may start, and returns the configuration for that start. */
    public ServerConfig awaitConfig() throws ConfigException, StartException {
        ServerConfig config = flags.joining();
        if (!DataDirectory.isEmpty(config.dataDir())) {
            return volume.isFounding() ? flags.unchanged() : config;
        }
        URI metrics = config.http().listenMetricsUrls().stream()
                .filter(url -> !url.isTls() && !url.isSocket()).map(url -> URI.create(url.text()))
                .findFirst().orElseThrow(() -> new ConfigException(
                        "--listen-metrics-urls needs an http:// URL for the pod's probes"));
        try (var port = new WaitingPort(flags.name(),
                new InetSocketAddress(metrics.getHost(), metrics.getPort()))) {
            volume.endFounding();
            return await(flags.isFounded()
                    ? () -> join(config, port)
                    : founding(metrics.getPort(), port));
        } catch (IOException failed) {
            throw new StartException(
                    "cannot listen on " + metrics + " or write to the volume " + volume.root()
                            + ": "
                            + FileErrors.message(failed),
                    failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while waiting to bootstrap or join a cluster",
                    stopped);
        }
    }

    /** Call this when the member is ready. Any thread. */
    public void finish() {
        try {
            volume.endFounding();
        } catch (IOException failed) {
            LOGGER.warn(
                    "the cluster was bootstrapped, but the temporary marker file 'founding' could not be deleted."
                            + " Check the pod's volume: {}",
                    FileErrors.message(failed));
        }
    }

    private static ServerConfig await(Attempt attempt)
            throws ConfigException, IOException, InterruptedException {
        Optional<ServerConfig> allowed = attempt.run();
        while (allowed.isEmpty()) {
            Thread.sleep(PAUSE);
            allowed = attempt.run();
        }
        return allowed.get();
    }

    private Attempt founding(int metricsPort, WaitingPort port) throws ConfigException {
        flags.checkName();
        FoundingRules rules = new FoundingRules(flags.ordinal(), flags::clusterId);
        return () -> foundOrJoin(rules, metricsPort, port);
    }

    private Optional<ServerConfig> foundOrJoin(FoundingRules rules, int metricsPort,
            WaitingPort port)
            throws ConfigException, IOException, InterruptedException {
        Optional<File> unused = volume.findMember();
        int replicas;
        try {
            var objects = ReleaseObjects.of(flags.release(),
                    Path.of(requireNonNull(environment.get(VARIABLE))), environment);
            replicas = objects.replicas();
            rules.see(replicas, unused.isEmpty() ? objects.claims() : List.of());
        } catch (IOException failed) {
            port.explain(
                    "cannot ask the Kubernetes API which volumes exist, and will retry: "
                            + failed.getMessage());
            return Optional.empty();
        }
        port.propose(rules.proposal());
        IntStream.range(0, replicas).filter(other -> other != flags.ordinal())
                .forEach(other -> rules.hear(other,
                        PodReport.ask(flags.name(other), flags.host(other), metricsPort)));
        return switch (rules.decide()) {
            case FoundingRules.Found(var claims) -> {
                LOGGER.info(
                        "no volume of this Helm release holds data, so this pod is bootstrapping a new cluster"
                                + " cluster={} members={}",
                        rules.proposal(), claims.size());
                if (claims.size() > 1) {
                    // The pod is silent while its member starts. The others should hear the proposal first.
                    Thread.sleep(PAUSE.multipliedBy(2));
                }
                volume.beginFounding();
                yield Optional.of(flags.founding(claims));
            }
            case FoundingRules.Join _ -> join(flags.joining(replicas), port);
            case FoundingRules.Wait(String reason) -> {
                port.explain(unused
                        .map(directory -> directory
                                + " holds a member's data, but is not the --data-dir. This pod will not bootstrap"
                                + " a new cluster. Check whether --data-dir was changed")
                        .orElse(reason));
                yield Optional.empty();
            }
        };
    }

    private static Optional<ServerConfig> join(ServerConfig config, WaitingPort port) {
        if (config.initialCluster().size() == 1) {
            port.explain(
                    "the only member has lost its data: uninstall the release, then restore a backup or install an"
                            + " empty cluster");
            return Optional.empty();
        }
        try {
            new StartRehearsal(config).checkJoining();
            return Optional.of(config);
        } catch (StartException refused) {
            port.explain(
                    "waiting to join the existing cluster: no running member lists this pod yet in its member list ("
                            + refused.getMessage() + ")");
            return Optional.empty();
        }
    }
}
