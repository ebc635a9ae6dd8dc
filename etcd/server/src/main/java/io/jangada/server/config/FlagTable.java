// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** All flags of etcd 3.7, and their effects in this server. Immutable. */
public final class FlagTable {
    /** The columns: name, type, default, use, effect. If the flag is ignored or refused, the last column has the reason. */
    private static final String TABLE = """
            # General
            config-file | string | | used | YAML configuration file. All other flags and variables are then ignored.
            version | bool | false | used | Prints the versions and exits.
            # Member
            name | string | default | used | This member's name in --initial-cluster.
            data-dir | string | | used | Data directory; defaults to NAME.etcd.
            wal-dir | string | | used | Separate directory for the write-ahead log (WAL).
            snapshot-count | unsigned | 10000 | used | Applied entries between snapshots. Each snapshot compacts the log.
            heartbeat-interval | unsigned | 100 | used | Heartbeat interval in milliseconds.
            election-timeout | unsigned | 1000 | used | Election timeout in milliseconds: at least 5 heartbeats, at most 50,000.
            initial-election-tick-advance | bool | true | ignored | the first election begins as soon as it is safe
            listen-peer-urls | urls | http://localhost:2380 | used | Listen URLs for peers.
            listen-client-urls | urls | http://localhost:2379 | used | Listen URLs for gRPC and HTTP clients.
            listen-client-http-urls | urls | | used | Separate listen URLs for HTTP; --listen-client-urls then serves only gRPC.
            max-snapshots | unsigned | 5 | ignored | deprecated by etcd; the member deletes old snapshots
            max-wals | unsigned | 5 | ignored | the member deletes log files behind a durable snapshot; see --max-wal-bytes
            memory-mlock | bool | false | ignored | the database is not mapped into memory
            quota-backend-bytes | number | 0 | used | Database size above which writes are refused; 0 means 2 GiB, negative means unlimited.
            backend-bbolt-freelist-type | string | map | ignored | the database is RocksDB
            backend-batch-interval | duration | 0s | ignored | the member writes at once what is waiting
            backend-batch-limit | number | 0 | ignored | the member writes at once what is waiting
            max-txn-ops | unsigned | 128 | used | Maximum operations per transaction, along each nested path.
            max-request-bytes | unsigned | 1572864 | used | Maximum request size, up to 66060288.
            max-concurrent-streams | unsigned | 4294967295 | used | Maximum open streams per client connection.
            grpc-keepalive-min-time | duration | 5s | used | Minimum interval between a client's pings.
            grpc-keepalive-interval | duration | 2h | used | Ping interval for idle clients; 0 disables pings.
            grpc-keepalive-timeout | duration | 20s | used | Ping timeout, after which the connection closes.
            socket-reuse-port | bool | false | ignored | a port has one listener
            socket-reuse-address | bool | false | ignored | addresses in TIME_WAIT can always be used again
            enable-grpc-gateway | bool | true | used | Enables the JSON API.
            raft-read-timeout | duration | 5s | ignored | members notice a lost connection by their own pings
            raft-write-timeout | duration | 5s | ignored | members notice a lost connection by their own pings
            feature-gates | string | | used | InitialCorruptCheck, CompactHashCheck and LeaseCheckpoint, as NAME=true,NAME=false. Other etcd gates are ignored; unknown gates are refused.
            # Clustering
            initial-advertise-peer-urls | urls | http://localhost:2380 | used | Peer URLs to advertise; must match --initial-cluster.
            initial-cluster | string | | used | A new cluster's members, as NAME=URL,...; defaults to this member alone.
            initial-cluster-state | state | new | used | new or existing; ignored if the member has data.
            initial-cluster-token | string | etcd-cluster | used | Distinguishes clusters with identical addresses.
            advertise-client-urls | urls | http://localhost:2379 | used | Client URLs to advertise; required with --listen-client-urls.
            discovery-token | string | | used | The new cluster's name in the discovery service.
            discovery-endpoints | string | | used | Comma-separated endpoints of the discovery service: another etcd, where new members find each other.
            discovery-dial-timeout | duration | 2s | used | Discovery connection timeout.
            discovery-request-timeout | duration | 5s | used | Discovery request timeout.
            discovery-keepalive-time | duration | 2s | used | Discovery ping interval.
            discovery-keepalive-timeout | duration | 6s | used | Discovery ping timeout.
            discovery-insecure-transport | bool | true | used | Uses plaintext for discovery, unless you specify an https endpoint or a TLS file.
            discovery-insecure-skip-tls-verify | bool | false | used | Skips certificate verification for discovery. For tests only.
            discovery-cert | string | | used | Client certificate for discovery (PEM).
            discovery-key | string | | used | Private key for --discovery-cert (PEM).
            discovery-cacert | string | | used | CA file for discovery (PEM); defaults to the operating system's CAs.
            discovery-user | string | | used | user:password for discovery, or only the user with --discovery-password.
            discovery-password | string | | used | Password for --discovery-user.
            discovery-fallback | string | exit | used | Only exit is supported.
            discovery-srv | string | | used | Domain whose SRV records _etcd-server-ssl._tcp and _etcd-server._tcp list a new cluster's members.
            discovery-srv-name | string | | used | SRV name suffix: _etcd-server-SUFFIX._tcp.
            strict-reconfig-check | bool | true | used | Refuses membership changes that risk quorum loss.
            pre-vote | bool | true | used | Enables pre-vote, so that a rejoining member does not disrupt the leader.
            auto-compaction-retention | string | 0 | used | History to keep: a duration such as 1h, or a revision count; 0 keeps everything.
            auto-compaction-mode | string | periodic | used | Retention mode: periodic (duration) or revision (count).
            v2-deprecation | string | write-only | ignored | deprecated by etcd; there is no v2 store
            # Security
            cert-file | string | | used | Server certificate chain for the client port (PEM); reloaded on change.
            key-file | string | | used | Unencrypted private key for --cert-file (PEM).
            client-cert-auth | bool | false | used | Requires client certificates (mTLS). Without a token, the common name is the user.
            client-cert-file | string | | used | Client certificate of etcd's JSON gateway. Jangada needs none, and only validates the file at startup.
            client-key-file | string | | used | Private key for --client-cert-file.
            client-crl-file | string | | used | Client certificate revocation list (DER or PEM).
            client-cert-allowed-hostname | string | | used | Comma-separated host names; client certificates must match one.
            trusted-ca-file | string | | used | CA file for client certificates (PEM); makes mTLS mandatory.
            auto-tls | bool | false | used | Without --cert-file, generates a self-signed certificate, which clients cannot verify.
            peer-cert-file | string | | used | Peer certificate chain (PEM); reloaded on change.
            peer-key-file | string | | used | Unencrypted private key for --peer-cert-file (PEM).
            peer-client-cert-auth | bool | false | used | Requires peer certificates (mTLS).
            peer-client-cert-file | string | | used | Certificate for outgoing peer connections; defaults to --peer-cert-file.
            peer-client-key-file | string | | used | Private key for --peer-client-cert-file.
            peer-trusted-ca-file | string | | used | CA file for peer certificates (PEM); makes mTLS mandatory.
            peer-cert-allowed-cn | string | | used | Comma-separated common names; peer certificates must match one.
            peer-cert-allowed-hostname | string | | used | Comma-separated host names; peer certificates must match one.
            peer-auto-tls | bool | false | used | Without --peer-cert-file, generates a self-signed certificate, which peers cannot verify.
            self-signed-cert-validity | unsigned | 1 | used | Validity of self-signed certificates, in years.
            peer-crl-file | string | | used | Peer certificate revocation list (DER or PEM).
            cipher-suites | string | | used | Comma-separated TLS 1.2 cipher suites, by Go's names. TLS 1.3 suites are always enabled.
            cors | string | * | used | Comma-separated origins allowed by CORS; * allows all.
            host-whitelist | string | * | used | Comma-separated host names allowed in plaintext HTTP requests; * allows all.
            tls-min-version | string | TLS1.2 | used | Minimum version: TLS1.2 or TLS1.3.
            tls-max-version | string | | used | Maximum version: TLS1.2 or TLS1.3.
            # Auth
            auth-token | string | simple | used | Token type: simple, or jwt,sign-method=METHOD,pub-key=FILE,priv-key=FILE,ttl=TIME.
            bcrypt-cost | unsigned | 10 | used | Password hashing cost; each increment doubles the time.
            auth-token-ttl | unsigned | 300 | used | Seconds until an unused simple token expires.
            # Profiling and monitoring
            enable-pprof | bool | false | ignored | use the JVM's own tools, such as Flight Recorder
            metrics | string | basic | used | basic, or extensive to add per-method latency histograms.
            listen-metrics-urls | urls | | used | Additional URLs for metrics and health.
            # Logging
            logger | string | zap | used | Only zap is supported.
            log-outputs | string | default | used | Comma-separated log destinations: default (stderr), stderr, stdout or files.
            log-level | string | info | used | debug, info, warn, error, panic or fatal.
            log-format | string | json | used | json or console.
            enable-log-rotation | bool | false | used | Enables log rotation; --log-outputs must name one file.
            log-rotation-config-json | string | {"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false} | used | Rotates at maxsize MiB. maxage (days) and maxbackups limit old files unless 0; localtime affects their names; compress uses gzip.
            warning-unary-request-duration | duration | 300ms | used | Logs slower unary requests and keeps their timelines.
            # Distributed tracing
            enable-distributed-tracing | bool | false | used | Exports OpenTelemetry spans for unary calls.
            distributed-tracing-address | string | localhost:4317 | used | Collector address (OTLP over gRPC, plaintext by default).
            distributed-tracing-service-name | string | etcd | used | Service name in spans.
            distributed-tracing-instance-id | string | | used | Instance ID in spans; defaults to the member's name.
            distributed-tracing-sampling-rate | number | 0 | used | Sampled calls per million. A client's traceparent header takes precedence.
            # Features
            corrupt-check-time | duration | 0s | used | Interval between corruption checks across members; 0 disables them.
            compact-hash-check-time | duration | 1m | used | Interval between compaction hash checks.
            compaction-batch-limit | number | 0 | used | Rows deleted per compaction batch; 0 means 1,000.
            peer-skip-client-san-verification | bool | false | used | Accepts a peer's certificate from any address.
            watch-progress-notify-interval | duration | 10m | used | Progress notification interval for idle watchers; at least 100 ms.
            warning-apply-duration | duration | 100ms | used | Logs batches that take longer to apply.
            bootstrap-defrag-threshold-megabytes | unsigned | 0 | ignored | the database frees space while the member runs
            max-learners | number | 1 | used | Maximum number of learners.
            compaction-sleep-interval | duration | 0s | used | Pause between compaction batches; 0 means 10 ms.
            downgrade-check-time | duration | 5s | ignored | there are no downgrades
            snapshot-catchup-entries | unsigned | 5000 | used | Log entries retained for slow followers. At 5000 or above, the leader retains more on disk as needed, up to --max-wal-bytes.
            # Unsafe features
            force-new-cluster | bool | false | used | Forces a single-member cluster, keeping this member's data and IDs. Every start with this flag removes all other members.
            unsafe-no-fsync | bool | false | ignored | the log is always forced to disk
            # Only in Jangada
            console | string | read-only | used | Web console at /console on the client port: off, read-only, or on to allow editing keys, leases and users.
            console-cert-auth | bool | false | used | With --client-cert-auth, authenticates console users by browser certificate. Leave it off behind a proxy that presents its own certificate.
            client-cert-allowed-cn | string | | used | Comma-separated common names; client certificates must match one. In etcd's file: allowed-cn under client-transport-security.
            max-client-connections | number | 32768 | used | Maximum client connections, subject to the open file limit. Excess connections are closed.
            max-waiting-ranges | number | 65536 | used | Maximum queued range and hash requests.
            max-pending-response-bytes | number | 0 | used | Maximum bytes of unread large responses and events; backpressure starts at half. 0 means a quarter of the heap.
            client-stall-timeout | duration | 1m | used | Timeout for a client that stops reading a response; 0 disables it.
            max-stream-resets | number | 0 | used | Cancellations allowed in 30 s before the connection closes; 0 means unlimited, as in etcd.
            rate-limit-per-user | number | 0 | used | Requests per second per client (user, else certificate name, else address); 0 means unlimited.
            rate-limit-methods | string | | used | Requests per second per method, as Range=1000,Put=500.
            max-wal-bytes | number | 1073741824 | used | WAL size retained for lagging members; beyond it, they receive a snapshot. Disk usage is higher, even with 0: see docs/reference/limits.md#the-log-on-the-disk.
            corrupt-member-rebuild | bool | false | used | Rebuilds a member whose data differs from the majority's, and sets its old data aside.
            # Of earlier versions of etcd
            initial-corrupt-check | bool | false | used | Refuses to start if this member's data differs from its peers'.
            compact-hash-check-enabled | bool | false | used | Compares the members' history hashes after each compaction.
            experimental-enable-lease-checkpoint | bool | false | used | Checkpoints remaining lease TTLs, so that a failover does not reset them.
            experimental-enable-lease-checkpoint-persist | bool | false | ignored | checkpoints of leases are always durable
            experimental-enable-v2v3 | string | | ignored | there is no v2 API
            experimental-stop-grpc-service-on-defrag | bool | false | ignored | the member serves during a defragmentation
            experimental-txn-mode-write-with-shared-buffer | bool | true | ignored | it belongs to etcd's database
            cluster-active-size | dropped | | ignored | of an earlier version of etcd
            cluster-remove-delay | dropped | | ignored | of an earlier version of etcd
            cluster-sync-interval | dropped | | ignored | of an earlier version of etcd
            config | dropped | | ignored | of an earlier version of etcd
            force | dropped | | ignored | of an earlier version of etcd
            max-result-buffer | dropped | | ignored | of an earlier version of etcd
            max-retry-attempts | dropped | | ignored | of an earlier version of etcd
            peer-heartbeat-interval | dropped | | ignored | of an earlier version of etcd
            peer-election-timeout | dropped | | ignored | of an earlier version of etcd
            retry-interval | dropped | | ignored | of an earlier version of etcd
            snapshot | dropped | | ignored | of an earlier version of etcd
            v | dropped | | ignored | of an earlier version of etcd
            vv | dropped | | ignored | of an earlier version of etcd
            test.coverprofile | dropped | | ignored | of etcd's own tests
            test.outputdir | dropped | | ignored | of etcd's own tests
            """;

    private static final String OLD = "experimental-";
    private static final SequencedMap<String, Flag> ALL = read();

    private FlagTable() {}

    /** All flags by name, in the order of the help text. */
    public static Map<String, Flag> all() {
        return ALL;
    }

    /** The flag {@code name}. Also finds flags by their name before etcd 3.6, which had the prefix {@code experimental-}. */
    static Optional<Flag> find(String name) {
        return Optional.ofNullable(ALL.get(name)).or(() -> name.startsWith(OLD)
                ? Optional.ofNullable(ALL.get(name.substring(OLD.length())))
                : Optional.empty());
    }

    private static SequencedMap<String, Flag> read() {
        SequencedMap<String, Flag> flags = new LinkedHashMap<>();
        String group = "";
        for (String line : TABLE.lines().toList()) {
            if (line.startsWith("# ")) {
                group = line.substring(2);
            } else {
                String[] row = line.split(" *\\| *", 5);
                flags.put(row[0], new Flag(row[0], group, kind(row[1]), row[2],
                        Flag.Use.valueOf(row[3].toUpperCase(Locale.ROOT)), row[4]));
            }
        }
        return Collections.unmodifiableSequencedMap(flags);
    }

    private static Flag.Kind kind(String name) {
        return Flag.Kind.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
