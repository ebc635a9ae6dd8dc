// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.network.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a member: etcd's flags, parsed and checked. Made by {@link #builder}. Immutable.
 *
 * @param name this member's name in {@code initialCluster}
 * @param dataDir the directory for the data
 * @param walDir the directory for the log; by default under {@code dataDir}
 * @param listenClientUrls where clients connect
 * @param advertiseClientUrls the URLs that clients and other members get for this member
 * @param listenPeerUrls where other members connect
 * @param initialAdvertisePeerUrls where other members reach this one; its ID is a hash of these
 * @param initialCluster peer URLs by member name. Only a member without data uses it. Before discovery, it has only this member
 * @param initialClusterToken goes into the IDs, so that clusters do not mix
 * @param initialClusterState whether a member without data founds a cluster or joins one
 * @param heartbeatIntervalMillis between a leader's heartbeats: the tick
 * @param electionTimeoutMillis a member without a leader campaigns after this time
 * @param snapshotCount applied entries between two local snapshots
 * @param snapshotCatchUpEntries entries that stay in the log before a snapshot
 * @param quotaBackendBytes the size of the database above which writes are refused
 * @param maxRequestBytes the maximum length of a request
 * @param maxTxnOps the maximum number of operations in a transaction, per level
 * @param autoCompaction of the history
 * @param maxConcurrentStreams HTTP/2 streams per connection
 * @param grpcKeepaliveMinTime the shortest time between a client's pings
 * @param grpcKeepaliveInterval between pings to an idle client; 0 for none
 * @param grpcKeepaliveTimeout a client that does not answer a ping is disconnected after this time
 * @param preVote whether a member holds a trial vote before it raises its term
 * @param watchProgressNotifyInterval between progress notifications
 * @param warningApplyDuration a batch that takes longer to apply is logged
 * @param strictReconfigCheck whether membership changes that may cost the quorum are refused
 * @param maxLearners the maximum number of learners
 * @param auth the authentication of users
 * @param http what is served over HTTP
 * @param compactionPace the speed at which compacted history is removed
 * @param tls the encryption of connections whose URLs are HTTPS
 * @param limits for clients
 * @param corruption the comparison of the members' data
 * @param bootstrap how a member without data finds the initial members
 */
public record ServerConfig(String name, Path dataDir, Path walDir,
        List<ServerUrl> listenClientUrls, List<ServerUrl> advertiseClientUrls,
        List<ServerUrl> listenPeerUrls, List<ServerUrl> initialAdvertisePeerUrls,
        Map<String, List<ServerUrl>> initialCluster, String initialClusterToken,
        InitialClusterState initialClusterState, long heartbeatIntervalMillis,
        long electionTimeoutMillis, long snapshotCount, long snapshotCatchUpEntries,
        long quotaBackendBytes, int maxRequestBytes, int maxTxnOps, AutoCompaction autoCompaction,
        int maxConcurrentStreams, Duration grpcKeepaliveMinTime, Duration grpcKeepaliveInterval,
        Duration grpcKeepaliveTimeout, boolean preVote, Duration watchProgressNotifyInterval,
        Duration warningApplyDuration, boolean strictReconfigCheck, int maxLearners,
        AuthConfig auth, HttpConfig http, CompactionPace compactionPace,
        TlsConfig tls, ClientLimits limits, CorruptionConfig corruption, Bootstrap bootstrap) {

    /** etcd's default quota, 2 GiB. */
    public static final long DEFAULT_QUOTA_BYTES = 2L << 30;

    private static final long ELECTION_TIMEOUT_MILLIS_MAX = 50_000;
    /** A log record and a message between members have at most 64 MiB. This leaves room for the rest of an entry. */
    static final int REQUEST_BYTES_MAX = 63 << 20;

    public ServerConfig {
        listenClientUrls = List.copyOf(listenClientUrls);
        advertiseClientUrls = List.copyOf(advertiseClientUrls);
        listenPeerUrls = List.copyOf(listenPeerUrls);
        initialAdvertisePeerUrls = List.copyOf(initialAdvertisePeerUrls);
        initialCluster = Map.copyOf(initialCluster);
    }

    /** A builder with etcd's defaults, for the member {@code name} with its data in {@code dataDir}. */
    public static Builder builder(String name, Path dataDir) {
        return new Builder(name, dataDir);
    }

    /** The number of ticks in an election timeout; a tick is a heartbeat interval. */
    public int electionTicks() {
        return (int) (electionTimeoutMillis / heartbeatIntervalMillis);
    }

    /** Whether the member compacts the history to stay within its quota. */
    public boolean compactsBySize() {
        return autoCompaction instanceof AutoCompaction.Size;
    }

    /** The maximum time for a request: 5 s and two election timeouts, as in etcd. */
    public Duration requestTimeout() {
        return Duration.ofSeconds(5).plusMillis(2 * electionTimeoutMillis);
    }

    /**
     * Whether {@link #listenClientUrls} has the address of {@code url} both with TLS and without. One port then serves both, as in etcd. So
     * clients can move to TLS one by one.
     */
    public boolean sharesItsPort(ServerUrl url) {
        return (url.isSocket() || url.hostPort().port() != 0) && listenClientUrls.stream()
                .anyMatch(
                        other -> other.isTls() != url.isTls() && other.place().equals(url.place()));
    }

    /**
     * Parses etcd's {@code name=url,name=url}. A name may occur several times, and empty parts are ignored.
     *
     * @throws ConfigException if a part has no name or a malformed URL
     */
    public static Map<String, List<ServerUrl>> parseInitialCluster(String text)
            throws ConfigException {
        Map<String, List<ServerUrl>> cluster = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            if (part.isBlank()) {
                continue;
            }
            int equals = part.indexOf('=');
            if (equals <= 0) {
                throw new ConfigException(
                        "--initial-cluster: \"" + part + "\" must have the form name=url");
            }
            cluster.computeIfAbsent(part.substring(0, equals).strip(), _ -> new ArrayList<>())
                    .add(ServerUrl.parse("--initial-cluster", part.substring(equals + 1)));
        }
        return Map.copyOf(cluster);
    }

    /**
     * This configuration with {@code cluster}, which was discovered, as its initial cluster.
     *
     * @throws ConfigException if it does not fit the other flags
     */
    public ServerConfig withInitialCluster(String cluster) throws ConfigException {
        ServerConfig changed = new ServerConfig(name, dataDir, walDir, listenClientUrls,
                advertiseClientUrls, listenPeerUrls, initialAdvertisePeerUrls,
                parseInitialCluster(cluster), initialClusterToken, initialClusterState,
                heartbeatIntervalMillis, electionTimeoutMillis, snapshotCount,
                snapshotCatchUpEntries, quotaBackendBytes, maxRequestBytes, maxTxnOps,
                autoCompaction, maxConcurrentStreams, grpcKeepaliveMinTime,
                grpcKeepaliveInterval, grpcKeepaliveTimeout, preVote,
                watchProgressNotifyInterval, warningApplyDuration, strictReconfigCheck,
                maxLearners, auth, http, compactionPace, tls, limits, corruption, bootstrap);
        changed.checkInitialCluster();
        return changed;
    }

    private void check() throws ConfigException {
        require(heartbeatIntervalMillis >= 1, "--heartbeat-interval is "
                + heartbeatIntervalMillis + " ms, must be at least 1 ms");
        require(electionTimeoutMillis <= ELECTION_TIMEOUT_MILLIS_MAX, "--election-timeout is "
                + electionTimeoutMillis + " ms, must be at most " + ELECTION_TIMEOUT_MILLIS_MAX
                + " ms");
        require(electionTimeoutMillis / 5 >= heartbeatIntervalMillis, "--election-timeout is "
                + electionTimeoutMillis + " ms, must be at least 5 times --heartbeat-interval, "
                + heartbeatIntervalMillis + " ms");
        require(snapshotCount >= 1,
                "--snapshot-count is " + snapshotCount + ", must be at least 1");
        require(snapshotCatchUpEntries >= 0,
                "--snapshot-catchup-entries is " + snapshotCatchUpEntries + ", must be at least 0");
        require(maxRequestBytes >= 1,
                "--max-request-bytes is " + maxRequestBytes + ", must be at least 1");
        require(maxRequestBytes <= REQUEST_BYTES_MAX, "--max-request-bytes is " + maxRequestBytes
                + ", must be at most " + REQUEST_BYTES_MAX
                + ", the largest request that fits into the log");
        require(quotaBackendBytes > 0 || !compactsBySize(), "--quota-backend-bytes is "
                + quotaBackendBytes
                + ", which means no quota, but --auto-compaction-mode=size needs one");
        require(maxLearners >= 0, "--max-learners is " + maxLearners + ", must be at least 0");
        require(maxTxnOps >= 0, "--max-txn-ops is " + maxTxnOps + ", must be at least 0");
        require(maxConcurrentStreams >= 1,
                "--max-concurrent-streams is " + maxConcurrentStreams + ", must be at least 1");
        require(watchProgressNotifyInterval.toMillis() >= 100,
                "--watch-progress-notify-interval is " + watchProgressNotifyInterval.toMillis()
                        + " ms, must be at least 100 ms");
        require(!listenClientUrls.isEmpty(), "--listen-client-urls is empty");
        require(!listenPeerUrls.isEmpty(), "--listen-peer-urls is empty");
        require(!advertiseClientUrls.isEmpty(), "--advertise-client-urls is empty");
        checkListening();
        checkTls();
    }

    /* Finds only conflicts within this configuration. Ports of other processes are found when the member listens; this check comes before
     * anything is written. */
    private void checkListening() throws ConfigException {
        Map<ServerUrl.Place, ServerUrl> listening = new HashMap<>();
        for (ServerUrl url : Stream.of(listenPeerUrls,
                listenClientUrls.stream().filter(one -> one.isTls() || !sharesItsPort(one))
                        .toList(),
                http.listenClientHttpUrls(), http.listenMetricsUrls()).flatMap(List::stream)
                .toList()) {
            if (url.isSocket() || url.hostPort().port() != 0) {
                ServerUrl other = listening.putIfAbsent(url.place(), url);
                require(other == null,
                        "two listen URLs must not have the same address: " + other + " and "
                                + url);
            }
        }
    }

    /**
     * Checks the flags that only a first start uses; a member with data ignores them. May block to look up names.
     *
     * @throws ConfigException if they do not fit together
     */
    public void checkFirstStart() throws ConfigException {
        checkInitialCluster();
    }

    /**
     * Checks the initial cluster, for a first start or a restore. Blocks if the cluster and the member use different names for one address,
     * which must be looked up.
     *
     * @throws ConfigException if it does not fit the other flags
     */
    public void checkInitialCluster() throws ConfigException {
        require(!initialCluster.isEmpty(), "the members of the new cluster are not known:"
                + " --initial-cluster is empty. Set it, or use --discovery-endpoints or --discovery-srv");
        List<ServerUrl> own = initialCluster.get(name);
        require(own != null,
                "--initial-cluster does not name this member, \"" + name
                        + "\": add the member to the"
                        + " list, or correct --name");
        boolean namesAreEnough = bootstrap instanceof Bootstrap.Dns;
        if (own != null && !namesAreEnough && !SamePlaces.lead(addresses(own),
                addresses(initialAdvertisePeerUrls), SamePlaces.PATIENCE)) {
            throw new ConfigException("--initial-cluster has " + name + "=" + join(own)
                    + ", but --initial-advertise-peer-urls is " + join(initialAdvertisePeerUrls)
                    + ", which is another address: use the same peer URLs in both flags");
        }
        List<ServerUrl> all = initialCluster.values().stream().flatMap(List::stream).toList();
        require(all.stream().distinct().count() == all.size(),
                "--initial-cluster has the same URL twice: each peer URL must be unique");
        if (own != null && !schemes(own).equals(schemes(initialAdvertisePeerUrls))) {
            throw new ConfigException("--initial-cluster has " + name + "=" + join(own)
                    + ", but --initial-advertise-peer-urls is " + join(initialAdvertisePeerUrls)
                    + ", which has another scheme: give each member its current peer URLs");
        }
    }

    private void checkTls() throws ConfigException {
        for (ServerUrl url : listenPeerUrls) {
            require(!url.isTls() || !(tls.peers() instanceof TlsSide.Plain),
                    "cannot listen on TLS for " + url
                            + ": --peer-cert-file and --peer-key-file are missing");
        }
        for (OfferedSuites suites : OfferedSuites.of(tls)) {
            suites.check();
        }
        boolean hasCertificate = !(tls.clients() instanceof TlsSide.Plain);
        for (ServerUrl url : http.listenMetricsUrls()) {
            require(!url.isTls() || hasCertificate, "client TLS key/cert (--cert-file, --key-file)"
                    + " must be provided for metrics secure url " + url);
        }
        for (ServerUrl url : Stream.concat(listenClientUrls.stream(),
                http.listenClientHttpUrls().stream()).toList()) {
            require(!url.isTls() || hasCertificate,
                    "TLS key/cert (--cert-file, --key-file) must be provided for client url " + url
                            + " with HTTPS scheme");
        }
    }

    private static Set<Boolean> schemes(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::isTls).collect(Collectors.toSet());
    }

    /** Lines for the log about TLS flags without an effect, as in etcd. */
    public List<String> tlsNotes() {
        List<String> notes = new ArrayList<>();
        if (!(tls.peers() instanceof TlsSide.Plain)
                && Stream.of(listenPeerUrls, initialAdvertisePeerUrls).flatMap(List::stream)
                        .noneMatch(ServerUrl::isTls)) {
            notes.add("scheme of peer URLs is http while peer key and cert files are present;"
                    + " ignoring key and cert files, except for connections to https peers");
        }
        for (ServerUrl url : listenClientUrls) {
            if (!(tls.clients() instanceof TlsSide.Plain) && !url.isTls()) {
                notes.add("scheme of client URL " + url + " is http while key and cert files are"
                        + " present; ignoring key and cert files for it");
            }
        }
        OfferedSuites.of(tls).forEach(suites -> notes.addAll(suites.notes()));
        return notes;
    }

    private static List<HostPort> addresses(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::address).toList();
    }

    private static String join(List<ServerUrl> urls) {
        return String.join(",", urls.stream().map(ServerUrl::text).toList());
    }

    private static void require(boolean holds, String line) throws ConfigException {
        if (!holds) {
            throw new ConfigException(line);
        }
    }

    /** Collects the settings that differ from etcd's defaults. Not thread-safe. */
    public static final class Builder {
        private final String name;
        private final Path dataDir;
        private @Nullable Path walDir;
        private String listenClientUrls = "http://localhost:2379";
        private String advertiseClientUrls = "http://localhost:2379";
        private String listenPeerUrls = "http://localhost:2380";
        private String initialAdvertisePeerUrls = "http://localhost:2380";
        private @Nullable String initialCluster;
        private String initialClusterToken = "etcd-cluster";
        private InitialClusterState initialClusterState = InitialClusterState.NEW;
        private long heartbeatIntervalMillis = 100;
        private long electionTimeoutMillis = 1_000;
        private long snapshotCount = 10_000;
        private long snapshotCatchUpEntries = 5_000;
        private long quotaBackendBytes = DEFAULT_QUOTA_BYTES;
        private int maxRequestBytes = 1_572_864;
        private int maxTxnOps = 128;
        private AutoCompaction autoCompaction = new AutoCompaction.Off();
        private int maxConcurrentStreams = Integer.MAX_VALUE;
        private Duration grpcKeepaliveMinTime = Duration.ofSeconds(5);
        private Duration grpcKeepaliveInterval = Duration.ofHours(2);
        private Duration grpcKeepaliveTimeout = Duration.ofSeconds(20);
        private boolean preVote = true;
        private Duration watchProgressNotifyInterval = Duration.ofMinutes(10);
        private Duration warningApplyDuration = Duration.ofMillis(100);
        private boolean strictReconfigCheck = true;
        private int maxLearners = 1;
        private AuthConfig auth = AuthConfig.DEFAULT;
        private HttpConfig http = HttpConfig.DEFAULT;
        private CompactionPace compactionPace = CompactionPace.DEFAULT;
        private TlsConfig tls = TlsConfig.PLAIN;
        private ClientLimits limits = ClientLimits.DEFAULT;
        private CorruptionConfig corruption = CorruptionConfig.DEFAULT;
        private Bootstrap bootstrap = new Bootstrap.InitialCluster();

        private Builder(String name, Path dataDir) {
            this.name = name;
            this.dataDir = dataDir;
        }

        /** Default: {@code member/wal} under the data directory. */
        public Builder walDir(Path value) {
            walDir = value;
            return this;
        }

        /** URLs separated by commas; default {@code http://localhost:2379}. Port 0 stands for any free port. */
        public Builder listenClientUrls(String value) {
            listenClientUrls = value;
            return this;
        }

        /** URLs separated by commas; default {@code http://localhost:2379}. */
        public Builder advertiseClientUrls(String value) {
            advertiseClientUrls = value;
            return this;
        }

        /** URLs separated by commas; default {@code http://localhost:2380}. */
        public Builder listenPeerUrls(String value) {
            listenPeerUrls = value;
            return this;
        }

        /** URLs separated by commas; default {@code http://localhost:2380}. */
        public Builder initialAdvertisePeerUrls(String value) {
            initialAdvertisePeerUrls = value;
            return this;
        }

        /**
         * {@code name=url,name=url}. Default: only this member, at its advertised URLs. An empty text lists no members, which suffices for
         * a member with data.
         */
        public Builder initialCluster(String value) {
            initialCluster = value;
            return this;
        }

        /** Default: {@code etcd-cluster}. */
        public Builder initialClusterToken(String value) {
            initialClusterToken = value;
            return this;
        }

        /** Default: new. */
        public Builder initialClusterState(InitialClusterState value) {
            initialClusterState = value;
            return this;
        }

        /** Default: 100. */
        public Builder heartbeatIntervalMillis(long value) {
            heartbeatIntervalMillis = value;
            return this;
        }

        /** Default: 1,000. */
        public Builder electionTimeoutMillis(long value) {
            electionTimeoutMillis = value;
            return this;
        }

        /** Default: 10,000. */
        public Builder snapshotCount(long value) {
            snapshotCount = value;
            return this;
        }

        /** Default: 5,000. */
        public Builder snapshotCatchUpEntries(long value) {
            snapshotCatchUpEntries = value;
            return this;
        }

        /** Default, and what 0 means: {@link ServerConfig#DEFAULT_QUOTA_BYTES}; below 0: no quota. */
        public Builder quotaBackendBytes(long value) {
            quotaBackendBytes = value == 0 ? DEFAULT_QUOTA_BYTES : value;
            return this;
        }

        /** Default: 1.5 MiB. */
        public Builder maxRequestBytes(int value) {
            maxRequestBytes = value;
            return this;
        }

        /** Default: 128. */
        public Builder maxTxnOps(int value) {
            maxTxnOps = value;
            return this;
        }

        /** Default: off. */
        public Builder autoCompaction(AutoCompaction value) {
            autoCompaction = value;
            return this;
        }

        /** Default: unlimited. */
        public Builder maxConcurrentStreams(int value) {
            maxConcurrentStreams = value;
            return this;
        }

        /** Default: 5 s. */
        public Builder grpcKeepaliveMinTime(Duration value) {
            grpcKeepaliveMinTime = value;
            return this;
        }

        /** Default: 2 h. */
        public Builder grpcKeepaliveInterval(Duration value) {
            grpcKeepaliveInterval = value;
            return this;
        }

        /** Default: 20 s. */
        public Builder grpcKeepaliveTimeout(Duration value) {
            grpcKeepaliveTimeout = value;
            return this;
        }

        /** Default: true. */
        public Builder preVote(boolean value) {
            preVote = value;
            return this;
        }

        /** Default: 10 min. */
        public Builder watchProgressNotifyInterval(Duration value) {
            watchProgressNotifyInterval = value;
            return this;
        }

        /** Default: 100 ms. */
        public Builder warningApplyDuration(Duration value) {
            warningApplyDuration = value;
            return this;
        }

        /** Default: true. */
        public Builder strictReconfigCheck(boolean value) {
            strictReconfigCheck = value;
            return this;
        }

        /** Default: 1. */
        public Builder maxLearners(int value) {
            maxLearners = value;
            return this;
        }

        /** Default: {@link AuthConfig#DEFAULT}. */
        public Builder auth(AuthConfig value) {
            auth = value;
            return this;
        }

        /** Default: {@link HttpConfig#DEFAULT}. */
        public Builder http(HttpConfig value) {
            http = value;
            return this;
        }

        /** Default: {@link CompactionPace#DEFAULT}. */
        public Builder compactionPace(CompactionPace value) {
            compactionPace = value;
            return this;
        }

        /** Default: {@link TlsConfig#PLAIN}. */
        public Builder tls(TlsConfig value) {
            tls = value;
            return this;
        }

        /** Default: {@link ClientLimits#DEFAULT}. */
        public Builder limits(ClientLimits value) {
            limits = value;
            return this;
        }

        /** Default: {@link CorruptionConfig#DEFAULT}. */
        public Builder corruption(CorruptionConfig value) {
            corruption = value;
            return this;
        }

        /** Default: {@link Bootstrap.InitialCluster}. */
        public Builder bootstrap(Bootstrap value) {
            bootstrap = value;
            return this;
        }

        /**
         * The configuration.
         *
         * @throws ConfigException if a URL is malformed, or a setting breaks one of etcd's rules
         */
        public ServerConfig build() throws ConfigException {
            ServerConfig config = unchecked();
            config.check();
            return config;
        }

        /**
         * The configuration for restoring a member from a backup. Only the settings that determine the IDs are checked. The ports and
         * certificates are given when the member starts.
         *
         * @throws ConfigException if a URL is malformed, or the initial cluster is invalid
         */
        public ServerConfig buildForRestore() throws ConfigException {
            ServerConfig config = unchecked();
            config.checkInitialCluster();
            return config;
        }

        private ServerConfig unchecked() throws ConfigException {
            require(!name.isEmpty(), "--name is empty");
            List<ServerUrl> advertised = ServerUrl.parseList("--initial-advertise-peer-urls",
                    initialAdvertisePeerUrls);
            return new ServerConfig(name, dataDir,
                    Optional.ofNullable(walDir).orElse(dataDir.resolve("member").resolve("wal")),
                    ServerUrl.parseList("--listen-client-urls", listenClientUrls),
                    ServerUrl.parseList("--advertise-client-urls", advertiseClientUrls),
                    ServerUrl.parseList("--listen-peer-urls", listenPeerUrls), advertised,
                    initialCluster == null
                            ? Map.of(name, advertised)
                            : parseInitialCluster(initialCluster),
                    initialClusterToken, initialClusterState, heartbeatIntervalMillis,
                    electionTimeoutMillis, snapshotCount, snapshotCatchUpEntries,
                    quotaBackendBytes, maxRequestBytes, maxTxnOps, autoCompaction,
                    maxConcurrentStreams, grpcKeepaliveMinTime, grpcKeepaliveInterval,
                    grpcKeepaliveTimeout, preVote, watchProgressNotifyInterval,
                    warningApplyDuration, strictReconfigCheck, maxLearners, auth, http,
                    compactionPace, tls, limits, corruption, bootstrap);
        }
    }
}
