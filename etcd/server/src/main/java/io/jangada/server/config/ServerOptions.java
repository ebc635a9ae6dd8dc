// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a member beside its {@link ServerConfig}. That record cannot get more components without breaking its users; this class can
 * get more methods. Immutable.
 */
public final class ServerOptions {
    /** The defaults of the flags. */
    public static final ServerOptions DEFAULT = new ServerOptions(1L << 30, Duration.ZERO, false,
            Set.of(), null);

    /** The interval with the gate LeaseCheckpoint (etcd: defaultLeaseCheckpointInterval). */
    private static final Duration GATE_INTERVAL = Duration.ofMinutes(5);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofDays(1);

    private final long walBytesMax;
    private final Duration leaseCheckpointInterval;
    private final boolean consoleCertAuth;
    private final Set<String> bootstrapWithMajority;
    private final @Nullable AuditConfig auditLog;

    private ServerOptions(long walBytesMax, Duration leaseCheckpointInterval,
            boolean consoleCertAuth, Set<String> bootstrapWithMajority,
            @Nullable AuditConfig auditLog) {
        this.walBytesMax = walBytesMax;
        this.leaseCheckpointInterval = leaseCheckpointInterval;
        this.consoleCertAuth = consoleCertAuth;
        this.bootstrapWithMajority = bootstrapWithMajority;
        this.auditLog = auditLog;
    }

    /**
     * The options of {@code flags}.
     *
     * @throws ConfigException if a value is malformed or out of range
     */
    public static ServerOptions of(FlagValues flags) throws ConfigException {
        boolean hasCheckpoints = flags.bool("experimental-enable-lease-checkpoint")
                || FeatureGates.parse(flags.text("feature-gates")).isOn("LeaseCheckpoint");
        return AuditConfig.of(flags).map(DEFAULT::withAuditLog).orElse(DEFAULT)
                .withWalBytesMax(flags.number("max-wal-bytes"))
                .withLeaseCheckpointInterval(hasCheckpoints ? GATE_INTERVAL : Duration.ZERO)
                .withConsoleCertAuth(flags.bool("console-cert-auth"))
                .withBootstrapWithMajority(
                        Stream.of(flags.text("bootstrap-with-majority").split(",", -1))
                                .map(String::strip).filter(id -> !id.isEmpty())
                                .collect(Collectors.toSet()));
    }

    /**
     * The size up to which the write-ahead log keeps entries for members that lag: {@code --max-wal-bytes}. Default: 1 GiB.
     *
     * @see io.jangada.raftnode.RaftHostBuilder#logDiskBytesMax(long)
     */
    public long walBytesMax() {
        return walBytesMax;
    }

    /**
     * These options with another {@link #walBytesMax}.
     *
     * @throws ConfigException if {@code value} is negative
     */
    public ServerOptions withWalBytesMax(long value) throws ConfigException {
        if (value < 0) {
            throw new ConfigException("--max-wal-bytes is " + value + ", must be at least 0");
        }
        return new ServerOptions(value, leaseCheckpointInterval, consoleCertAuth,
                bootstrapWithMajority, auditLog);
    }

    /**
     * The time without a renewal after which the leader stores a lease's remaining time. Default: 0, for never. The feature gate
     * {@code LeaseCheckpoint} sets 5 minutes.
     */
    public Duration leaseCheckpointInterval() {
        return leaseCheckpointInterval;
    }

    /**
     * These options with another {@link #leaseCheckpointInterval}.
     *
     * @throws ConfigException if {@code value} is neither 0 nor from a second to a day
     */
    public ServerOptions withLeaseCheckpointInterval(Duration value) throws ConfigException {
        if (!value.isZero()
                && (value.compareTo(INTERVAL_MIN) < 0 || value.compareTo(INTERVAL_MAX) > 0)) {
            throw new ConfigException("the lease checkpoint interval is " + value
                    + ", must be 0 or between one second and one day");
        }
        return new ServerOptions(walBytesMax, value, consoleCertAuth, bootstrapWithMajority,
                auditLog);
    }

    /**
     * Whether a client's certificate names its user in the console too, if it does so for gRPC: {@code --console-cert-auth}. Default: false,
     * since the certificate may belong to a proxy.
     */
    public boolean consoleCertAuth() {
        return consoleCertAuth;
    }

    /** These options with another {@link #consoleCertAuth}. */
    public ServerOptions withConsoleCertAuth(boolean value) {
        return new ServerOptions(walBytesMax, leaseCheckpointInterval, value,
                bootstrapWithMajority, auditLog);
    }

    /**
     * The IDs of the new data directories that may vote before all initial members have responded: {@code --bootstrap-with-majority}. A
     * member that waits logs the ID of its directory. Default: none.
     */
    public Set<String> bootstrapWithMajority() {
        return bootstrapWithMajority;
    }

    /**
     * These options with another {@link #bootstrapWithMajority}.
     *
     * @throws ConfigException if an ID is not eight hexadecimal digits in lower case
     */
    public ServerOptions withBootstrapWithMajority(Set<String> value) throws ConfigException {
        for (String id : value) {
            if (!id.matches("[0-9a-f]{8}")) {
                throw new ConfigException("--bootstrap-with-majority has \"" + id
                        + "\", but needs the ID of a data directory, such as 5f3a09c1: start the member without"
                        + " the flag, and copy the ID from its log or from jangada doctor");
            }
        }
        return new ServerOptions(walBytesMax, leaseCheckpointInterval, consoleCertAuth,
                Set.copyOf(value), auditLog);
    }

    /** The member's audit log: {@code --audit-log}. Default: none. */
    public Optional<AuditConfig> auditLog() {
        return Optional.ofNullable(auditLog);
    }

    /** These options with another {@link #auditLog}. */
    public ServerOptions withAuditLog(AuditConfig value) {
        return new ServerOptions(walBytesMax, leaseCheckpointInterval, consoleCertAuth,
                bootstrapWithMajority, value);
    }
}
