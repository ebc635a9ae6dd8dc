// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.nio.file.Path;
import java.util.List;

/** Converts etcd's flags to a member's configuration. */
public final class ServerFlags {
    private ServerFlags() {}

    /**
     * The configuration from {@code flags}.
     *
     * @throws ConfigException if a value is malformed, or a flag breaks one of etcd's rules
     */
    public static ServerConfig config(FlagValues flags) throws ConfigException {
        if (flags.has("listen-client-urls") && !flags.has("advertise-client-urls")) {
            throw new ConfigException(
                    "--advertise-client-urls is required when --listen-client-urls is set explicitly");
        }
        if (!flags.text("logger").equals("zap")) {
            throw new ConfigException(
                    "--logger is \"" + flags.text("logger")
                            + "\", must be \"zap\". Remove the flag");
        }
        String name = flags.text("name");
        String dataDir = flags.text("data-dir");
        ServerConfig.Builder builder = ServerConfig
                .builder(name, Path.of(dataDir.isEmpty() ? name + ".etcd" : dataDir))
                .listenClientUrls(flags.text("listen-client-urls"))
                .advertiseClientUrls(
                        advertised(flags, "advertise-client-urls", "listen-client-urls"))
                .listenPeerUrls(flags.text("listen-peer-urls"))
                .initialAdvertisePeerUrls(flags.text("initial-cluster").isEmpty()
                        ? advertised(flags, "initial-advertise-peer-urls", "listen-peer-urls")
                        : flags.text("initial-advertise-peer-urls"))
                .initialClusterToken(flags.text("initial-cluster-token"))
                .initialClusterState(
                        InitialClusterState.parse(flags.text("initial-cluster-state")))
                .heartbeatIntervalMillis(flags.number("heartbeat-interval"))
                .electionTimeoutMillis(flags.number("election-timeout"))
                .snapshotCount(flags.number("snapshot-count"))
                .snapshotCatchUpEntries(flags.number("snapshot-catchup-entries"))
                .quotaBackendBytes(flags.number("quota-backend-bytes"))
                .maxRequestBytes(flags.size("max-request-bytes"))
                .maxTxnOps(flags.size("max-txn-ops"))
                .autoCompaction(AutoCompaction.parse(flags.text("auto-compaction-mode"),
                        flags.text("auto-compaction-retention")))
                .maxConcurrentStreams(flags.size("max-concurrent-streams"))
                .grpcKeepaliveMinTime(flags.duration("grpc-keepalive-min-time"))
                .grpcKeepaliveInterval(flags.duration("grpc-keepalive-interval"))
                .grpcKeepaliveTimeout(flags.duration("grpc-keepalive-timeout"))
                .preVote(flags.bool("pre-vote"))
                .watchProgressNotifyInterval(flags.duration("watch-progress-notify-interval"))
                .warningApplyDuration(flags.duration("warning-apply-duration"))
                .compactionPace(CompactionPace.of(flags.size("compaction-batch-limit"),
                        flags.duration("compaction-sleep-interval")))
                .http(http(flags)).tls(TlsFlags.read(flags)).corruption(CorruptionConfig.of(flags))
                .limits(ClientLimits.of(flags))
                .strictReconfigCheck(flags.bool("strict-reconfig-check"))
                .maxLearners(flags.size("max-learners"))
                .auth(AuthConfig.parse(flags.text("auth-token"), flags.number("auth-token-ttl"),
                        flags.size("bcrypt-cost")));
        if (!flags.text("wal-dir").isEmpty()) {
            builder.walDir(Path.of(flags.text("wal-dir")));
        }
        Bootstrap bootstrap = Bootstrap.of(flags);
        /* With --discovery-srv-name, the operator expects other members. If --discovery-srv is missing, this member must not found a
         * cluster alone. */
        boolean isNamed = flags.has("initial-cluster")
                || !flags.text("discovery-srv-name").isEmpty();
        if (isNamed && bootstrap instanceof Bootstrap.InitialCluster) {
            builder.initialCluster(flags.text("initial-cluster"));
        }
        if (bootstrap instanceof Bootstrap.Registry registry) {
            builder.initialClusterToken(registry.config().token());
        }
        return builder.bootstrap(bootstrap).build();
    }

    /**
     * The advertised URLs. If they are not given and the member listens at all addresses, the machine's own address is used: other machines
     * could not reach localhost (etcd: UpdateDefaultClusterFromName).
     */
    private static String advertised(FlagValues flags, String name, String listening)
            throws ConfigException {
        String byDefault = flags.text(name);
        ServerUrl first = ServerUrl.parseList("--" + listening, flags.text(listening)).getFirst();
        boolean isEverywhere = !first.isSocket() && first.hostPort().host().equals("0.0.0.0");
        if (!flags.given().getOrDefault(name, "").isEmpty() || !isEverywhere) {
            return byDefault;
        }
        return DefaultHost.address()
                .map(host -> "http://" + host + ":" + first.hostPort().port()).orElse(byDefault);
    }

    private static HttpConfig http(FlagValues flags) throws ConfigException {
        return new HttpConfig(urls(flags, "listen-client-http-urls"),
                urls(flags, "listen-metrics-urls"), HttpConfig.origins(flags.text("cors")),
                HttpConfig.names(flags.text("host-whitelist")), flags.bool("enable-grpc-gateway"),
                flags.text("metrics").equals("extensive"),
                ConsoleMode.parse(flags.text("console")));
    }

    private static List<ServerUrl> urls(FlagValues flags, String name) throws ConfigException {
        String text = flags.text(name);
        return text.isEmpty() ? List.of() : ServerUrl.parseList("--" + name, text);
    }
}
