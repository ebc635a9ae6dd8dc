// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.Compression;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TlsContexts;
import io.jangada.network.tls.TlsManagers;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.host.ApiAccess;
import io.jangada.raftnode.host.HostOpening;
import io.jangada.raftnode.host.HostSettings;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.protocol.internal.Stamp;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Builds a {@link RaftHost} from the defaults. Not thread-safe. */
public final class RaftHostBuilder {
    static {
        new ApiAccess(RaftNode::running, RaftHost::running,
                (builder, directories) -> builder.stateDirectories = List.copyOf(directories))
                .register();
    }

    private final long clusterId;
    private final long memberId;
    private Path walDirectory;
    private Path snapshotDirectory;
    private List<Path> stateDirectories = List.of();
    private List<HostPort> listen = List.of();
    private @Nullable Network network;
    private HostSettings.@Nullable Tls peerTls;
    private Compression peerCompression = Compression.NONE;
    private long snapshotBytesPerSecondMax;
    private Disk disk = new FileDisk();
    private WalConfig wal = WalConfig.DEFAULT;
    private long logDiskBytesMax = 1L << 30;
    private int version = 1;
    private int applyThreads = 1;
    private @Nullable DamagedLog damagedLog;
    private RaftMetrics metrics = RaftMetrics.NONE;
    private boolean tracing;
    private boolean balancesLeaders;
    private @Nullable EventLoops loops;
    private @Nullable RandomGenerator random;

    RaftHostBuilder(long clusterId, long memberId, Path directory) {
        if (memberId == 0) {
            throw new IllegalArgumentException("member id 0 is reserved: use a non-zero ID");
        }
        if (Stamp.isStamp(memberId)) {
            throw new IllegalArgumentException("member ID " + Long.toHexString(memberId)
                    + " is reserved: choose an ID outside the range "
                    + Long.toHexString(Stamp.FIRST_ID) + " to "
                    + Long.toHexString(Stamp.LAST_ID));
        }
        Objects.requireNonNull(directory, "directory");
        this.clusterId = clusterId;
        this.memberId = memberId;
        walDirectory = HostFile.WAL.in(directory);
        snapshotDirectory = HostFile.SNAP.in(directory);
    }

    /**
     * The addresses where the host listens for peers; port 0 takes any free port. Default: none.
     * Then the host can only have groups of one member, and {@link RaftHost#start} refuses others.
     */
    public RaftHostBuilder listen(List<HostPort> value) {
        listen = List.copyOf(Objects.requireNonNull(value, "listen"));
        return this;
    }

    /**
     * TLS for all connections with peers, in both directions. Default: none. Not allowed together
     * with {@link #network}. {@link #open} throws a {@link io.jangada.network.tls.TlsFileException}
     * if a file is invalid. Null means no TLS, and logs a warning.
     */
    public RaftHostBuilder peerTls(PeerTls value) {
        if (value == null) {
            System.getLogger(RaftHostBuilder.class.getName()).log(Level.WARNING, "peerTls is null,"
                    + " so connections to peers are not encrypted: pass a PeerTls, or omit the call");
        }
        peerTls = value == null
                ? null
                : blocking -> TlsContexts.open(value, blocking, InstantSource.system());
        return this;
    }

    /** Like {@link #peerTls}, with Java's key stores or key managers. The later of the two calls counts. */
    public RaftHostBuilder mutualTls(TlsManagers value) {
        Objects.requireNonNull(value, "mutualTls");
        peerTls = blocking -> TlsContexts.open(value, blocking);
        return this;
    }

    /**
     * The compression of large messages and snapshots to peers that use the same compression.
     * Default: none. It saves bandwidth, and costs processor time on both members. Not allowed
     * together with {@link #network}.
     */
    public RaftHostBuilder peerCompression(Compression value) {
        peerCompression = Objects.requireNonNull(value, "peerCompression");
        return this;
    }

    /**
     * The number of snapshot bytes that this member sends in a second, to all peers together.
     * Default: 0, for no limit. Not allowed together with {@link #network}.
     *
     * @throws IllegalArgumentException if the value is below about 70 kB, because peers would
     *     treat such a slow transfer as stalled
     */
    public RaftHostBuilder snapshotBytesPerSecondMax(long value) {
        snapshotBytesPerSecondMax = limits(value).snapshots().bytesPerSecondMax();
        return this;
    }

    /**
     * The network to the peers. The host starts and closes it. Default: TCP, see {@link #listen}.
     */
    public RaftHostBuilder network(Network value) {
        network = value;
        return this;
    }

    /**
     * Default: {@code directory/wal}. A marker file ties this directory to the {@linkplain #snapshotDirectory snapshots' directory}, so move
     * or copy all its files together. If the markers differ, for example because a volume is not mounted, the member does not vote until it
     * is repaired, or restarted with the right volume. An only voter's host does not open.
     */
    public RaftHostBuilder walDirectory(Path value) {
        walDirectory = Objects.requireNonNull(value, "walDirectory");
        return this;
    }

    /** Default: {@code directory/snap}. */
    public RaftHostBuilder snapshotDirectory(Path value) {
        snapshotDirectory = Objects.requireNonNull(value, "snapshotDirectory");
        return this;
    }

    /** Default: the file system. */
    public RaftHostBuilder disk(Disk value) {
        disk = Objects.requireNonNull(value, "disk");
        return this;
    }

    /** Default: {@link WalConfig#DEFAULT}. */
    public RaftHostBuilder wal(WalConfig value) {
        wal = Objects.requireNonNull(value, "wal");
        return this;
    }

    /**
     * The size of the log's closed segments up to which the groups keep entries for members that lag, and for their own state machines.
     * Above it, the members that lag most get a snapshot, and a member whose own state machine lags counts as one with a full disk. All
     * files of the log may exceed this size by seven segments, and by four times the entries that no snapshot frees: those of a group that
     * is stopped, lacks a majority, or lags. Default: 1 GiB.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public RaftHostBuilder logDiskBytesMax(long value) {
        if (value < 0) {
            throw new IllegalArgumentException(
                    "logDiskBytesMax is " + value + ", must not be negative");
        }
        logDiskBytesMax = value;
        return this;
    }

    /**
     * Default: {@link DamagedLog#REJOIN} if the host has a network, otherwise
     * {@link DamagedLog#REFUSE}.
     */
    public RaftHostBuilder damagedLog(DamagedLog value) {
        damagedLog = value;
        return this;
    }

    /**
     * The version of the program. Raise it by one in each release whose state machines take
     * commands that the release before does not know. Members tell each other their versions: see
     * {@link RaftHost#lowestVersion}. Default: 1.
     *
     * @throws IllegalArgumentException if it is below 1
     */
    public RaftHostBuilder version(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("version is " + value + ", must be at least 1");
        }
        version = value;
        return this;
    }

    /** Default: {@link RaftMetrics#NONE}. */
    public RaftHostBuilder metrics(RaftMetrics value) {
        metrics = Objects.requireNonNull(value, "metrics");
        return this;
    }

    /**
     * Whether groups remember when each step of their latest requests happened, for {@link RaftNode#traceEntry} and {@link
     * RaftNode#traceRead}. That takes up to 2 MB for each group. Default: no.
     */
    public RaftHostBuilder tracing(boolean value) {
        tracing = value;
        return this;
    }

    /**
     * The number of threads that call the state machines. Default: 1, so the groups apply their commands one after the other.
     *
     * <p>With more threads, a group takes any free one, and restores snapshots in the background. Each state machine still gets one call at a
     * time, in the log's order, and each call sees what the earlier ones have written. But data that several groups share must be thread-safe.
     *
     * @throws IllegalArgumentException if the value is below 1 or above 1,024
     */
    public RaftHostBuilder applyThreads(int value) {
        if (value < 1 || value > ApplyPool.THREADS_MAX) {
            throw new IllegalArgumentException(
                    "applyThreads is " + value + ", must be between 1 and "
                            + ApplyPool.THREADS_MAX);
        }
        applyThreads = value;
        return this;
    }

    /**
     * Whether this host transfers leaders to peers that lead at least two groups fewer. {@link RaftNode#leaderPriorities Priorities} come
     * first. Switch it on for all hosts: a host without it takes leaders, but gives none. Default: false.
     */
    public RaftHostBuilder balanceLeaders(boolean value) {
        balancesLeaders = value;
        return this;
    }

    /** Default: {@link ThreadEventLoops}. */
    public RaftHostBuilder loops(EventLoops value) {
        loops = value;
        return this;
    }

    /**
     * Default: a generator with a seed from the operating system. One thread at a time uses it,
     * while the host and its groups start.
     */
    public RaftHostBuilder random(RandomGenerator value) {
        random = value;
        return this;
    }

    /**
     * Opens the log and starts the network. Blocks.
     *
     * @throws IllegalArgumentException if {@link #network} is combined with an option that only
     *     the TCP network has
     * @throws IOException if a directory is locked or belongs to another member, an address is
     *     in use, data on the disk is damaged, or an only voter's directories do not belong
     *     together; the message names the problem and the place
     */
    public RaftHost open() throws IOException {
        RaftHost host = prepare();
        host.open();
        return host;
    }

    /**
     * Returns a host that touches no disk and no port until {@link RaftHost#open}. Use it in a container that first connects its
     * objects and then starts them. Do not change this builder until the host is open.
     *
     * <p>Until then, {@link RaftHost#start}, {@link RaftHost#answerWith} and {@link RaftNode#addObserver} only keep their arguments. A call
     * that needs the open host or a running group opens the host at once, and logs a warning. Such a call throws an
     * {@link java.io.UncheckedIOException} if the opening fails, and an {@link IllegalStateException} if the host was closed before.
     *
     * @throws IllegalArgumentException as {@link #open} does
     */
    public RaftHost prepare() {
        boolean ownNetworkWanted = peerTls != null || peerCompression != Compression.NONE
                || snapshotBytesPerSecondMax != 0;
        if (network != null && ownNetworkWanted) {
            throw new IllegalArgumentException("peerTls, peerCompression and"
                    + " snapshotBytesPerSecondMax cannot be combined with a custom network: omit either those"
                    + " options or the call to network()");
        }
        if (loops == null) {
            loops = new ThreadEventLoops();
        }
        if (random == null) {
            random = new SplittableRandom(new SecureRandom().nextLong());
        }
        return new RaftHost(new HostOpening(settings(loops, random)));
    }

    private HostSettings settings(EventLoops chosenLoops, RandomGenerator chosenRandom) {
        DamagedLog usual = network != null || !listen.isEmpty()
                ? DamagedLog.REJOIN
                : DamagedLog.REFUSE;
        return new HostSettings(new WalIdentity(clusterId, memberId), disk, walDirectory,
                snapshotDirectory, HostFile.PEERS.beside(snapshotDirectory), stateDirectories,
                wal, logDiskBytesMax,
                Objects.requireNonNullElse(damagedLog, usual),
                new HostSettings.Transport(network, listen, peerTls, peerCompression,
                        limits(snapshotBytesPerSecondMax)),
                version, applyThreads, balancesLeaders, tracing, metrics, chosenLoops,
                chosenRandom);
    }

    private static TcpLimits limits(long snapshotBytesPerSecondMax) {
        return TcpLimits.DEFAULTS.withSnapshots(
                TcpLimits.DEFAULTS.snapshots().withBytesPerSecondMax(snapshotBytesPerSecondMax));
    }
}
