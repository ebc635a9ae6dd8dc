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
            config-file | string | | used | A YAML file with the whole configuration. The member then ignores all other flags and variables.
            version | bool | false | used | Prints the versions and exits.
            # Member
            name | string | default | used | This member's name in --initial-cluster.
            data-dir | string | | used | The directory for the data; NAME.etcd if not given.
            wal-dir | string | | used | A directory for the write-ahead log, if not in the data directory.
            snapshot-count | unsigned | 10000 | used | Applied entries between snapshots. The member removes older log entries after each.
            heartbeat-interval | unsigned | 100 | used | Milliseconds between the leader's heartbeats.
            election-timeout | unsigned | 1000 | used | Milliseconds without a leader until a follower campaigns: at least 5 heartbeats, at most 50,000.
            initial-election-tick-advance | bool | true | ignored | the first election begins as soon as it is safe
            listen-peer-urls | urls | http://localhost:2380 | used | Where other members connect.
            listen-client-urls | urls | http://localhost:2379 | used | Where clients connect: gRPC, and HTTP without --listen-client-http-urls.
            listen-client-http-urls | urls | | used | Where clients connect by HTTP; --listen-client-urls then serves gRPC only.
            max-snapshots | unsigned | 5 | ignored | deprecated by etcd; the member deletes old snapshots
            max-wals | unsigned | 5 | ignored | the member deletes log files behind a durable snapshot; see --max-wal-bytes
            memory-mlock | bool | false | ignored | the database is not mapped into memory
            quota-backend-bytes | number | 0 | used | Size of the database above which writes are refused; 0 for 2 GiB, below 0 for no quota.
            backend-bbolt-freelist-type | string | map | ignored | the database is RocksDB
            backend-batch-interval | duration | 0s | ignored | the member writes at once what is waiting
            backend-batch-limit | number | 0 | ignored | the member writes at once what is waiting
            max-txn-ops | unsigned | 128 | used | Operations of a transaction, on each path through nested ones.
            max-request-bytes | unsigned | 1572864 | used | Size of a request, at most 66060288.
            max-concurrent-streams | unsigned | 4294967295 | used | Open streams of one client connection.
            grpc-keepalive-min-time | duration | 5s | used | Shortest time between two pings of a client.
            grpc-keepalive-interval | duration | 2h | used | Time between pings to an idle client; 0 for none.
            grpc-keepalive-timeout | duration | 20s | used | Time after which a client that does not answer a ping is disconnected.
            socket-reuse-port | bool | false | ignored | a port has one listener
            socket-reuse-address | bool | false | ignored | addresses in TIME_WAIT can always be used again
            enable-grpc-gateway | bool | true | used | Serves the API as JSON, too.
            raft-read-timeout | duration | 5s | ignored | members notice a lost connection by their own pings
            raft-write-timeout | duration | 5s | ignored | members notice a lost connection by their own pings
            feature-gates | string | | used | InitialCorruptCheck, CompactHashCheck and LeaseCheckpoint, as NAME=true,NAME=false. Other gates of etcd have no effect; unknown ones are refused.
            # Clustering
            initial-advertise-peer-urls | urls | http://localhost:2380 | used | How other members reach this one: the same address as in --initial-cluster.
            initial-cluster | string | | used | All members of a new cluster, as NAME=URL,...; only this one if not given.
            initial-cluster-state | state | new | used | new or existing; ignored if the member has data.
            initial-cluster-token | string | etcd-cluster | used | Distinguishes clusters with the same addresses.
            advertise-client-urls | urls | http://localhost:2379 | used | How clients reach this member; required with --listen-client-urls.
            discovery-token | string | | used | The new cluster's name in a registry; see --discovery-endpoints.
            discovery-endpoints | string | | used | A registry, which is another etcd: the members of a new cluster find each other there. Separated by commas.
            discovery-dial-timeout | duration | 2s | used | Time for connecting to the registry.
            discovery-request-timeout | duration | 5s | used | Time for an answer of the registry.
            discovery-keepalive-time | duration | 2s | used | Time between pings to the registry.
            discovery-keepalive-timeout | duration | 6s | used | Time for the answer to a ping.
            discovery-insecure-transport | bool | true | used | No TLS to the registry, unless an endpoint is https or one of the files below is given.
            discovery-insecure-skip-tls-verify | bool | false | used | Accepts every certificate of the registry: for tests only.
            discovery-cert | string | | used | This member's certificate for the registry, PEM.
            discovery-key | string | | used | Its private key, PEM.
            discovery-cacert | string | | used | Authorities of the registry's certificate, PEM; else those of the operating system.
            discovery-user | string | | used | The user at the registry: user:password, or the user alone with --discovery-password.
            discovery-password | string | | used | The user's password.
            discovery-fallback | string | exit | used | exit is the only choice.
            discovery-srv | string | | used | A domain whose SRV records _etcd-server-ssl._tcp and _etcd-server._tcp name the members of a new cluster.
            discovery-srv-name | string | | used | A suffix in the names of these records: _etcd-server-SUFFIX._tcp.
            strict-reconfig-check | bool | true | used | Refuses membership changes that may cost the quorum.
            pre-vote | bool | true | used | A member asks before it raises its term, so that a returning member does not depose the leader.
            auto-compaction-retention | string | 0 | used | The history to keep: a time such as 1h, or a number of revisions; 0 for all.
            auto-compaction-mode | string | periodic | used | How to read the retention: periodic (a time) or revision (a number).
            v2-deprecation | string | write-only | ignored | deprecated by etcd; there is no v2 store
            # Security
            cert-file | string | | used | Certificate for clients, with the chain up to its authority, PEM; read again when it changes.
            key-file | string | | used | Its private key, PEM, not encrypted.
            client-cert-auth | bool | false | used | Clients must show a certificate. Its common name is the user of calls without a token.
            client-cert-file | string | | used | Certificate with which etcd's JSON API connects to its own member. Jangada's needs no connection: the member only checks the file at the start.
            client-key-file | string | | used | Its private key.
            client-crl-file | string | | used | Revoked certificates of clients: a revocation list, DER or PEM.
            client-cert-allowed-hostname | string | | used | Host names, separated by commas; a client's certificate must be valid for one of them.
            trusted-ca-file | string | | used | Authorities of clients' certificates, PEM; clients must then show a certificate.
            auto-tls | bool | false | used | Makes a certificate if there is no --cert-file. Clients cannot verify it.
            peer-cert-file | string | | used | Certificate for other members, with the chain up to its authority, PEM; read again when it changes.
            peer-key-file | string | | used | Its private key, PEM, not encrypted.
            peer-client-cert-auth | bool | false | used | Other members must show a certificate, as with --peer-trusted-ca-file.
            peer-client-cert-file | string | | used | Certificate for dialing other members, if not --peer-cert-file.
            peer-client-key-file | string | | used | Its private key.
            peer-trusted-ca-file | string | | used | Authorities of other members' certificates, PEM; members must then show a certificate.
            peer-cert-allowed-cn | string | | used | Common names, separated by commas; another member's certificate must have one of them.
            peer-cert-allowed-hostname | string | | used | Host names, separated by commas; another member's certificate must be valid for one of them.
            peer-auto-tls | bool | false | used | Makes a certificate if there is no --peer-cert-file. Other members cannot verify it.
            self-signed-cert-validity | unsigned | 1 | used | Years for which these certificates are valid.
            peer-crl-file | string | | used | Revoked certificates of members: a revocation list, DER or PEM.
            cipher-suites | string | | used | Cipher suites of TLS 1.2 by Go's names, separated by commas. Those of TLS 1.3 are always on.
            cors | string | * | used | Web sites whose pages may read answers over HTTP, separated by commas; * for all.
            host-whitelist | string | * | used | Host names that HTTP requests without TLS may use, separated by commas; * for all.
            tls-min-version | string | TLS1.2 | used | The oldest TLS version: TLS1.2 or TLS1.3.
            tls-max-version | string | | used | The newest TLS version: TLS1.2 or TLS1.3.
            # Auth
            auth-token | string | simple | used | The kind of tokens: simple, or jwt,sign-method=METHOD,pub-key=FILE,priv-key=FILE,ttl=TIME.
            bcrypt-cost | unsigned | 10 | used | Cost of hashing a password; one more doubles the time.
            auth-token-ttl | unsigned | 300 | used | Seconds after which an unused simple token expires.
            # Profiling and monitoring
            enable-pprof | bool | false | ignored | use the JVM's own tools, such as Flight Recorder
            metrics | string | basic | used | basic, or extensive with the duration of calls for each method.
            listen-metrics-urls | urls | | used | Additional URLs for metrics and health.
            # Logging
            logger | string | zap | used | zap is the only choice.
            log-outputs | string | default | used | Where the log goes: default or stderr, stdout, or files, separated by commas.
            log-level | string | info | used | debug, info, warn, error, panic or fatal.
            log-format | string | json | used | json or console.
            enable-log-rotation | bool | false | used | Renames a full log file by the time, and begins a new one; --log-outputs must name one file.
            log-rotation-config-json | string | {"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false} | used | A file is full at maxsize MiB. maxage (days) and maxbackups limit the old files, 0 for no limit; localtime for their names; compress by gzip.
            warning-unary-request-duration | duration | 300ms | used | Logs requests that take longer, and keeps their timelines; not streams.
            # Distributed tracing
            enable-distributed-tracing | bool | false | used | Sends spans of calls to an OpenTelemetry collector; not of streams.
            distributed-tracing-address | string | localhost:4317 | used | The collector: OTLP over gRPC, by default without TLS.
            distributed-tracing-service-name | string | etcd | used | The service in the spans.
            distributed-tracing-instance-id | string | | used | The instance in the spans; the member's name if not given.
            distributed-tracing-sampling-rate | number | 0 | used | Traced calls in a million. A client's traceparent header overrides it.
            # Features
            corrupt-check-time | duration | 0s | used | Time between two comparisons of the members' data; 0 for none.
            compact-hash-check-time | duration | 1m | used | Time between two comparisons of the hashes of compactions.
            compaction-batch-limit | number | 0 | used | Rows that one step of a compaction removes; 0 for 1,000.
            peer-skip-client-san-verification | bool | false | used | Accepts another member's certificate from any address.
            watch-progress-notify-interval | duration | 10m | used | Time between progress notifications to idle watchers; at least 100 ms.
            warning-apply-duration | duration | 100ms | used | Logs batches that take longer to apply.
            bootstrap-defrag-threshold-megabytes | unsigned | 0 | ignored | the database frees space while the member runs
            max-learners | number | 1 | used | Learners in the cluster.
            compaction-sleep-interval | duration | 0s | used | Pause between two steps of a compaction; 0 for 10 ms.
            downgrade-check-time | duration | 5s | ignored | there are no downgrades
            snapshot-catchup-entries | unsigned | 5000 | used | Entries that stay in the log for slow followers. From 5000 on, the leader keeps more on its disk while a follower needs them, up to --max-wal-bytes.
            # Unsafe features
            force-new-cluster | bool | false | used | Makes this member the only one of a new cluster, with its data and its IDs. Each start with this flag removes all other members.
            unsafe-no-fsync | bool | false | ignored | the log is always forced to disk
            # Only in Jangada
            console | string | read-only | used | The web console at /console on the client port: off, read-only, or on, which also edits keys, leases and users.
            console-cert-auth | bool | false | used | With --client-cert-auth, the browser's certificate names the console's user. Leave it off if a proxy forwards HTTP with a certificate of its own.
            client-cert-allowed-cn | string | | used | Common names, separated by commas; a client's certificate must have one of them. In etcd's file: allowed-cn of client-transport-security.
            max-client-connections | number | 32768 | used | Open connections of clients, if the process may open enough files; the next one is closed at once.
            max-waiting-ranges | number | 10000 | used | Ranges and hashes that may wait for a thread.
            max-pending-response-bytes | number | 0 | used | Bytes of large responses and events that clients have not taken; from half of it on, further ones wait. 0 for a quarter of the heap.
            client-stall-timeout | duration | 1m | used | Time after which an answer ends if the client takes nothing of it; 0 for never.
            max-stream-resets | number | 0 | used | Calls that a client may cancel in 30 s before its connection is closed; 0 for no limit, as in etcd.
            rate-limit-per-user | number | 0 | used | Requests a second of each client: a user, else a certificate's name, else an address; 0 for no limit.
            rate-limit-methods | string | | used | Requests a second for each method, as Range=1000,Put=500.
            max-wal-bytes | number | 1073741824 | used | Size up to which the write-ahead log keeps entries for members that lag; beyond it, they get a snapshot. Further files come on top, also with 0: see docs/reference/limits.md#the-log-on-the-disk.
            corrupt-member-rebuild | bool | false | used | A member whose data differs from a majority's replaces its data by theirs, and keeps its own aside.
            # Of earlier versions of etcd
            initial-corrupt-check | bool | false | used | Compares the data with other members at the start; a member that differs does not start.
            compact-hash-check-enabled | bool | false | used | Hashes the history at each compaction, and compares the hashes.
            experimental-enable-lease-checkpoint | bool | false | used | Stores the remaining times of leases, so that a new leader does not give them their full time again.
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
