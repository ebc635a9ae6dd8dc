// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** All flags of etcd 3.7, and their effects in this server. Immutable. */
public final class FlagTable {
    /** The columns: name, type, default, use, effect. If the flag is ignored or refused, the last column has the reason. */
    private static final String TABLE = """
            # General
            config-file | string | | used | Path of a YAML configuration file. If set, all other flags and environment variables are ignored.
            version | bool | false | used | Prints version information and exits.
            # Member
            name | string | default | used | This member's name in --initial-cluster.
            data-dir | string | | used | Data directory. The default is NAME.etcd, where NAME is the value of --name.
            wal-dir | string | | used | Separate directory for the write-ahead log (WAL).
            snapshot-count | unsigned | 10000 | used | Number of applied entries after which the member takes a snapshot and compacts its Raft log.
            heartbeat-interval | unsigned | 100 | used | Heartbeat interval in milliseconds.
            election-timeout | unsigned | 1000 | used | Election timeout in milliseconds. It must be at least 5 times --heartbeat-interval, and at most 50,000.
            initial-election-tick-advance | bool | true | ignored | a member always starts its first election as soon as it safely can
            listen-peer-urls | urls | http://localhost:2380 | used | Comma-separated URLs to listen on for traffic from other members.
            listen-client-urls | urls | http://localhost:2379 | used | Comma-separated URLs to listen on for gRPC and HTTP clients.
            listen-client-http-urls | urls | | used | URLs to listen on for HTTP clients only. If set, --listen-client-urls serves only gRPC.
            max-snapshots | unsigned | 5 | ignored | etcd has deprecated this flag, and Jangada deletes old snapshots automatically
            max-wals | unsigned | 5 | ignored | Jangada limits the WAL by size (--max-wal-bytes), and deletes old files once a snapshot covers them
            memory-mlock | bool | false | ignored | Jangada does not memory-map its database, so there are no pages to lock
            quota-backend-bytes | number | 0 | used | Database size above which writes are refused; 0 means 2 GiB, negative means unlimited.
            backend-bbolt-freelist-type | string | map | ignored | Jangada stores its data in RocksDB, not bbolt
            backend-batch-interval | duration | 0s | ignored | Jangada writes pending changes to the database immediately, without waiting to fill a batch
            backend-batch-limit | number | 0 | ignored | Jangada writes pending changes to the database immediately, without waiting to fill a batch
            max-txn-ops | unsigned | 128 | used | Maximum number of operations in a transaction. A nested transaction shares this limit with the transactions that enclose it.
            max-request-bytes | unsigned | 1572864 | used | Maximum size of a client request in bytes. The highest possible value is 66060288 (63 MiB).
            max-concurrent-streams | unsigned | 4294967295 | used | Maximum open streams per client connection.
            grpc-keepalive-min-time | duration | 5s | used | Minimum time that a client must wait between keepalive pings.
            grpc-keepalive-interval | duration | 2h | used | Idle time after which the member pings a client to check the connection; 0 disables pings.
            grpc-keepalive-timeout | duration | 20s | used | How long the member waits for the response to a ping before it closes the client's connection.
            socket-reuse-port | bool | false | ignored | Jangada does not share its ports with other processes (SO_REUSEPORT)
            socket-reuse-address | bool | false | ignored | SO_REUSEADDR is always on, so a member can bind to an address in TIME_WAIT
            enable-grpc-gateway | bool | true | used | Serves the v3 API as JSON over HTTP, under /v3/.
            raft-read-timeout | duration | 5s | ignored | members detect a broken peer connection with pings instead
            raft-write-timeout | duration | 5s | ignored | members detect a broken peer connection with pings instead
            feature-gates | string | | used | Turns features on or off, as NAME=true,NAME=false. Jangada supports InitialCorruptCheck, CompactHashCheck and LeaseCheckpoint. It ignores etcd's other gates, and refuses unknown names.
            # Clustering
            initial-advertise-peer-urls | urls | http://localhost:2380 | used | URLs at which the other members reach this member. They must match its entry in --initial-cluster.
            initial-cluster | string | | used | The initial members and their peer URLs, as NAME=URL,NAME=URL. The default is a cluster of only this member.
            initial-cluster-state | state | new | used | Use new to bootstrap a cluster, or existing to join a running one. Ignored if the member already has data.
            initial-cluster-token | string | etcd-cluster | used | A unique name for a new cluster, so that clusters with the same peer URLs get different cluster IDs.
            advertise-client-urls | urls | http://localhost:2379 | used | URLs at which clients reach this member. Required if you set --listen-client-urls.
            discovery-token | string | | used | The new cluster's name in the discovery service.
            discovery-endpoints | string | | used | Comma-separated endpoints of the discovery service: another etcd, where new members find each other.
            discovery-dial-timeout | duration | 2s | used | Timeout for connecting to the discovery service.
            discovery-request-timeout | duration | 5s | used | Timeout for each request to the discovery service.
            discovery-keepalive-time | duration | 2s | used | Interval between keepalive pings to the discovery service.
            discovery-keepalive-timeout | duration | 6s | used | How long to wait for the discovery service to respond to a keepalive ping.
            discovery-insecure-transport | bool | true | used | Uses plaintext for discovery, unless you specify an https endpoint or a TLS file.
            discovery-insecure-skip-tls-verify | bool | false | used | Skips certificate verification for discovery. For tests only.
            discovery-cert | string | | used | Client certificate for discovery (PEM).
            discovery-key | string | | used | Private key for --discovery-cert (PEM).
            discovery-cacert | string | | used | CA file for discovery (PEM); defaults to the operating system's CAs.
            discovery-user | string | | used | Login for the discovery service, as user:password. If you set --discovery-password, give only the user name.
            discovery-password | string | | used | Password for --discovery-user.
            discovery-fallback | string | exit | used | What the member does if discovery fails. The only supported value is exit.
            discovery-srv | string | | used | Domain whose SRV records _etcd-server-ssl._tcp and _etcd-server._tcp list a new cluster's members.
            discovery-srv-name | string | | used | Suffix for the SRV names that --discovery-srv looks up, as in _etcd-server-SUFFIX._tcp.
            strict-reconfig-check | bool | true | used | Refuses membership changes that risk quorum loss.
            pre-vote | bool | true | used | Enables pre-vote, so that a rejoining member does not disrupt the leader.
            auto-compaction-retention | string | 0 | used | How much key history automatic compaction keeps: a duration such as 1h, or a number of revisions. 0 disables the modes periodic and revision.
            auto-compaction-mode | string | periodic | used | How automatic compaction works: periodic keeps a duration, and revision a number of revisions, as set by --auto-compaction-retention. Jangada's own mode size takes no retention: it compacts the older half of the history when the database nears its quota.
            v2-deprecation | string | write-only | ignored | etcd has deprecated this flag, and Jangada has no v2 store
            # Security
            cert-file | string | | used | Server certificate chain for the client port (PEM); reloaded on change.
            key-file | string | | used | Unencrypted private key for --cert-file (PEM).
            client-cert-auth | bool | false | used | Requires client certificates (mTLS). A request without an auth token runs as the user in the certificate's common name.
            client-cert-file | string | | used | In etcd, the client certificate that the JSON gateway uses. Jangada's gateway needs no certificate, so the file is only validated at startup.
            client-key-file | string | | used | Private key for --client-cert-file.
            client-crl-file | string | | used | Client certificate revocation list (DER or PEM).
            client-cert-allowed-hostname | string | | used | Comma-separated host names; a client certificate must match one of them.
            trusted-ca-file | string | | used | CA file for verifying client certificates (PEM). If set, every TLS client must present a certificate.
            auto-tls | bool | false | used | Generates a self-signed certificate for the client port, unless --cert-file is set. Clients cannot verify this certificate.
            peer-cert-file | string | | used | Peer certificate chain (PEM); reloaded on change.
            peer-key-file | string | | used | Unencrypted private key for --peer-cert-file (PEM).
            peer-client-cert-auth | bool | false | used | Requires peer certificates (mTLS).
            peer-client-cert-file | string | | used | Certificate for outgoing peer connections; defaults to --peer-cert-file.
            peer-client-key-file | string | | used | Private key for --peer-client-cert-file.
            peer-trusted-ca-file | string | | used | CA file for verifying peer certificates (PEM). If set, every peer must present a certificate.
            peer-cert-allowed-cn | string | | used | Comma-separated common names; a peer certificate must match one of them.
            peer-cert-allowed-hostname | string | | used | Comma-separated host names; a peer certificate must match one of them.
            peer-auto-tls | bool | false | used | Generates a self-signed certificate for the peer port, unless --peer-cert-file is set. Peers cannot verify this certificate.
            self-signed-cert-validity | unsigned | 1 | used | Validity of self-signed certificates, in years.
            peer-crl-file | string | | used | Peer certificate revocation list (DER or PEM).
            cipher-suites | string | | used | Comma-separated TLS 1.2 cipher suites to allow, named as in etcd and Go. TLS 1.3 suites are always enabled.
            cors | string | | used | Comma-separated origins of other sites whose pages may send requests; * allows all.
            host-whitelist | string | | used | Comma-separated names allowed in the Host header of plaintext HTTP requests; * allows all. By default, only browsers on loopback are restricted.
            tls-min-version | string | TLS1.2 | used | Minimum TLS version: TLS1.2 or TLS1.3.
            tls-max-version | string | | used | Maximum TLS version: TLS1.2 or TLS1.3.
            # Auth
            auth-token | string | simple | used | Token type: simple, or jwt,sign-method=METHOD,pub-key=FILE,priv-key=FILE,ttl=TIME.
            bcrypt-cost | unsigned | 10 | used | The bcrypt cost for hashing passwords. Each increment doubles the time that hashing takes.
            auth-token-ttl | unsigned | 300 | used | Seconds until an unused simple token expires.
            # Profiling and monitoring
            enable-pprof | bool | false | ignored | pprof is specific to Go; use a JVM profiler such as Flight Recorder
            metrics | string | basic | used | Level of detail of the metrics: basic or extensive. The extensive level adds a latency histogram for each gRPC method.
            listen-metrics-urls | urls | | used | Additional URLs to listen on for the metrics and health endpoints.
            # Logging
            logger | string | zap | used | Logger type, for compatibility with etcd. The only supported value is zap.
            log-outputs | string | default | used | Comma-separated log destinations: default (stderr), stderr, stdout or files.
            log-level | string | info | used | Lowest level to log: debug, info, warn, error, panic or fatal.
            log-format | string | json | used | Format of log lines: json, or console for plain text.
            enable-log-rotation | bool | false | used | Enables log rotation. Exactly one of the --log-outputs must be a file, or none if --audit-log is a file.
            log-rotation-config-json | string | {"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false} | used | Log rotation settings. The file is rotated when it reaches maxsize MiB. Rotated files are kept for maxage days, up to maxbackups files; 0 means no limit. With localtime, file names use local time instead of UTC; with compress, rotated files are gzipped.
            warning-unary-request-duration | duration | 300ms | used | If a unary request takes longer than this, the member logs a warning and keeps a trace of the request's steps.
            # Distributed tracing
            enable-distributed-tracing | bool | false | used | Exports OpenTelemetry spans for unary calls.
            distributed-tracing-address | string | localhost:4317 | used | Address of the OpenTelemetry collector (OTLP over gRPC, plaintext by default).
            distributed-tracing-service-name | string | etcd | used | Service name to report in OpenTelemetry spans.
            distributed-tracing-instance-id | string | | used | Instance ID to report in OpenTelemetry spans; defaults to the member's name.
            distributed-tracing-sampling-rate | number | 0 | used | Sampling rate, in traced calls per million. If a client sends a traceparent header, the header decides whether its call is traced.
            # Features
            corrupt-check-time | duration | 0s | used | Interval between corruption checks across members; 0 disables them.
            compact-hash-check-time | duration | 1m | used | How often the members' hashes of compacted history are compared, if the CompactHashCheck feature is enabled.
            compaction-batch-limit | number | 0 | used | Maximum number of key revisions that one compaction batch deletes; 0 means 1,000.
            peer-skip-client-san-verification | bool | false | used | Skips the check that a connecting peer's address matches a subject alternative name (SAN) in its certificate.
            watch-progress-notify-interval | duration | 10m | used | Progress notification interval for idle watchers; at least 100 ms.
            warning-apply-duration | duration | 100ms | used | If a batch of entries takes longer than this to apply, the member logs a warning.
            bootstrap-defrag-threshold-megabytes | unsigned | 0 | ignored | RocksDB reclaims space while the member runs, so it needs no defragmentation at startup
            max-learners | number | 1 | used | Maximum number of learners.
            compaction-sleep-interval | duration | 0s | used | Pause between compaction batches; 0 means 10 ms.
            downgrade-check-time | duration | 5s | ignored | Jangada does not support etcd's cluster downgrade
            snapshot-catchup-entries | unsigned | 5000 | used | Number of log entries kept after a snapshot, so that slow followers can catch up. If the value is at least 5000, the leader also keeps older entries on disk while a follower needs them, up to --max-wal-bytes.
            # Unsafe features
            force-new-cluster | bool | false | used | Forces a single-member cluster, keeping this member's data and IDs. Every start with this flag removes all other members.
            unsafe-no-fsync | bool | false | ignored | Jangada always fsyncs its write-ahead log
            # Only in Jangada
            audit-log | string | | used | Writes a JSON line for each write, login, administrative call and denial to this output: stdout, stderr or a file. --enable-log-rotation also rotates this file.
            audit-log-reads | bool | false | used | Adds a line for each read to --audit-log.
            bootstrap-with-majority | string | | used | Lets a new data directory vote before all initial members have responded. The value is the directory's ID, which the waiting member logs, or a comma-separated list of such IDs. The flag has no effect on any other directory.
            console | string | read-only | used | Mode of the web console at /console on the client port: off, read-only or on. With --console=on, you can also edit keys, leases and users.
            console-cert-auth | bool | false | used | Authenticates web console users by their browser's client certificate; requires --client-cert-auth. Leave it off behind a proxy that presents its own certificate.
            client-cert-allowed-cn | string | | used | Comma-separated common names; a client certificate must match one of them. In a configuration file, use etcd's key allowed-cn under client-transport-security.
            max-client-connections | number | 32768 | used | Maximum client connections, subject to the open file limit. Excess connections are closed.
            max-waiting-ranges | number | 65536 | used | Maximum number of range and hash requests that may wait for a reader thread.
            max-pending-response-bytes | number | 0 | used | Memory limit for large responses and watch events that clients have not read yet. Once half of this memory is in use, further large responses and events are delayed. 0 means a quarter of the heap.
            client-stall-timeout | duration | 1m | used | How long a client may stop reading a response before the member aborts the call; 0 disables the timeout.
            max-stream-resets | number | 0 | used | Maximum number of calls that a client may cancel on one connection in 30 s before the member closes the connection; 0 means unlimited, as in etcd.
            rate-limit-per-user | number | 0 | used | Maximum requests per second for each client; 0 means unlimited. A client is identified by user name, certificate name or address, in that order.
            rate-limit-methods | string | | used | Maximum requests per second for individual methods, across all clients. Example: Range=1000,Put=500.
            max-wal-bytes | number | 1073741824 | used | Maximum bytes of WAL kept for lagging members. A member that falls further behind receives a snapshot. The WAL can use more disk space than this value, even if you set 0: see docs/reference/limits.md#the-log-on-the-disk.
            corrupt-member-rebuild | bool | false | used | If a corruption check finds that this member's data differs from the majority's, the member rebuilds its data from its peers. The old data is renamed and kept.
            # Flags of earlier etcd versions
            initial-corrupt-check | bool | false | used | Refuses to start if this member's data differs from its peers'.
            compact-hash-check-enabled | bool | false | used | Compares the members' history hashes after each compaction.
            experimental-enable-lease-checkpoint | bool | false | used | Checkpoints remaining lease TTLs, so that a failover does not reset them.
            experimental-enable-lease-checkpoint-persist | bool | false | ignored | Jangada always persists lease checkpoints
            experimental-enable-v2v3 | string | | ignored | there is no v2 API
            experimental-stop-grpc-service-on-defrag | bool | false | ignored | a member keeps serving requests during defragmentation
            experimental-txn-mode-write-with-shared-buffer | bool | true | ignored | it tunes etcd's bbolt backend, which Jangada does not use
            cluster-active-size | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            cluster-remove-delay | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            cluster-sync-interval | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            config | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            force | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            max-result-buffer | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            max-retry-attempts | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            peer-heartbeat-interval | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            peer-election-timeout | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            retry-interval | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            snapshot | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            v | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            vv | dropped | | ignored | the flag is obsolete, and etcd ignores it too
            test.coverprofile | dropped | | ignored | only etcd's own tests use this flag
            test.outputdir | dropped | | ignored | only etcd's own tests use this flag
            """;

    private static final String OLD = "experimental-";
    private static final Map<String, Flag> ALL = read();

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

    private static Map<String, Flag> read() {
        Map<String, Flag> flags = new LinkedHashMap<>();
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
        return Collections.unmodifiableMap(flags);
    }

    private static Flag.Kind kind(String name) {
        return Flag.Kind.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
