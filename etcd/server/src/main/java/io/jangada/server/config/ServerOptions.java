// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;

/**
 * The settings of a member beside its {@link ServerConfig}. That record cannot get more components without breaking its users; this class can
 * get more methods. Immutable.
 */
public final class ServerOptions {
    /** The defaults of the flags. */
    public static final ServerOptions DEFAULT = new ServerOptions(1L << 30, Duration.ZERO, false);

    /** The interval with the gate LeaseCheckpoint (etcd: defaultLeaseCheckpointInterval). */
    private static final Duration GATE_INTERVAL = Duration.ofMinutes(5);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofDays(1);

    private final long walBytesMax;
    private final Duration leaseCheckpointInterval;
    private final boolean consoleCertAuth;

    private ServerOptions(long walBytesMax, Duration leaseCheckpointInterval,
            boolean consoleCertAuth) {
        this.walBytesMax = walBytesMax;
        this.leaseCheckpointInterval = leaseCheckpointInterval;
        this.consoleCertAuth = consoleCertAuth;
    }

    /**
     * The options of {@code flags}.
     *
     * @throws ConfigException if a value is malformed or out of range
     */
    public static ServerOptions of(FlagValues flags) throws ConfigException {
        boolean hasCheckpoints = flags.bool("experimental-enable-lease-checkpoint")
                || FeatureGates.parse(flags.text("feature-gates")).isOn("LeaseCheckpoint");
        return DEFAULT.withWalBytesMax(flags.number("max-wal-bytes"))
                .withLeaseCheckpointInterval(hasCheckpoints ? GATE_INTERVAL : Duration.ZERO)
                .withConsoleCertAuth(flags.bool("console-cert-auth"));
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
        return new ServerOptions(value, leaseCheckpointInterval, consoleCertAuth);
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
        return new ServerOptions(walBytesMax, value, consoleCertAuth);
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
        return new ServerOptions(walBytesMax, leaseCheckpointInterval, value);
    }
}
