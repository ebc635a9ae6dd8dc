// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpInquiry.Reply;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.PeerUrlsFile;
import io.jangada.server.internal.datadir.Quarantine;
import io.jangada.server.internal.datadir.RebuildSteps;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.ports.Descriptors;
import io.jangada.server.internal.ports.OriginKeeper;
import io.jangada.server.internal.ports.PeerInquiry;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.ports.PeerPort;
import io.jangada.server.internal.ports.PeerSchemes;
import io.jangada.server.internal.restore.EtcdImport;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's home on a real machine: files, RocksDB and TCP. Its methods block. */
final class FileHome implements MemberHome {
    private static final Logger LOGGER = LoggerFactory.getLogger(FileHome.class);
    private static final int QUOTA_STEPS = 32;
    private static final long SIZE_STEP_BYTES_MIN = 4 << 10;

    private final ServerConfig config;
    private final ThreadWorkers workers;
    private final PeerKeys peerKeys;
    private final UnaryOperator<Network> wires;
    private final PeerInquiry inquiry;
    private final DataDirectory data;
    private final Path directory;
    /** The starting thread writes it before the network starts; any thread reads it. */
    private volatile @Nullable PeerSchemes schemes;
    /** The starting thread writes it; the stopping thread reads it. */
    private volatile @Nullable RocksBackend database;

    /** Opens the data directory, after an import of etcd's data if one is due. {@code wires} wraps the network to the peers. */
    FileHome(ServerConfig config, ThreadWorkers workers, PeerKeys peerKeys,
            UnaryOperator<Network> wires) throws StartException, IOException {
        this.config = config;
        this.workers = workers;
        this.peerKeys = peerKeys;
        this.wires = wires;
        directory = config.dataDir().resolve("member");
        inquiry = new PeerInquiry(peerKeys, TcpLimits.DEFAULTS, workers.peerRuntime());
        EtcdImport.run(config);
        DataDirectory.makeWalDirectory(config.walDir(), config.dataDir());
        try {
            StateRepair.requireVolumesOfNewMember(config);
        } catch (IOException failed) {
            throw DataDirectory.unusable(config.dataDir(), failed);
        }
        data = DataDirectory.open(config.dataDir(), new FirstStart(config, inquiry));
    }

    @Override
    public DataDirectory.Identity identity() {
        return data.identity();
    }

    @Override
    public RebuildSteps resume() throws StartException, IOException {
        schemes = new PeerSchemes(config, identity().memberId(), new PeerUrlsFile(directory),
                workers.background());
        ForcedCluster.resume(config, data);
        return new Quarantine(directory, config.walDir());
    }

    @Override
    public Disk disk() {
        return new FileDisk();
    }

    @Override
    public Backend openState(Consumer<CorruptBackendException> corrupt, RoomListener room) {
        RocksBackend opened = RocksBackend.open(directory.resolve("db"), limits(config), corrupt,
                room, Applier::check);
        database = opened;
        return opened;
    }

    /* Until an upgrade ends, the quota counts the size on disk. It is measured often enough for a small quota. */
    private static RocksLimits limits(ServerConfig config) {
        RocksLimits limits = Sizes.ofProcess().database()
                .withOpenFilesMax(Descriptors.ofProcess().forTables());
        return config.quotaBackendBytes() <= 0
                ? limits
                : limits.withSizeStepBytes(Math.clamp(
                        config.quotaBackendBytes() / QUOTA_STEPS, SIZE_STEP_BYTES_MIN,
                        limits.sizeStepBytes()));
    }

    /* A host uses the real disk by default. */
    @Override
    public RaftHostBuilder equip(RaftHostBuilder host, Supplier<Optional<LocalMember>> member)
            throws IOException {
        long self = identity().memberId();
        PeerPort port = new PeerPort(new OriginKeeper(data, new SecureRandom()),
                peerKeys.encryption(schemes()::isTls), schemes()::reachedPeer, self, member);
        Network network = new TcpNetwork(new TcpIdentity(identity().clusterId(), self),
                config.listenPeerUrls().stream().map(ServerUrl::address).toList(),
                TcpOptions.PLAIN.withAdmission(port), TcpLimits.DEFAULTS, workers.peerRuntime());
        return host.network(wires.apply(network))
                .wal(WalConfig.DEFAULT.withBatchBytesMax(Sizes.ofProcess().walBatchBytes()));
    }

    @Override
    public boolean dialsWithTls(HostPort address) {
        return schemes().isTls(address);
    }

    @Override
    public void followMembers(Map<Long, List<String>> peerUrls, long index) {
        schemes().follow(peerUrls, index);
    }

    @Override
    public void caughtUp() {
        schemes().caughtUp();
    }

    private PeerSchemes schemes() {
        return Objects.requireNonNull(schemes);
    }

    /* An inquiry blocks while it looks up a name, so it begins on a background thread. */
    @Override
    public CompletableFuture<Reply> ask(HostPort address) {
        return CompletableFuture.completedFuture(address).thenComposeAsync(
                at -> inquiry.ask(at, schemes().isTls(at)), workers.background());
    }

    @Override
    public void close() throws IOException {
        PeerSchemes open = schemes;
        if (open != null) {
            open.close();
        }
        data.close();
    }

    /* The thread that ends the last read closes the database, and writes files while it does. */
    @Override
    public void awaitReleased(Duration max) {
        RocksBackend open = database;
        try {
            if (open != null && !open.awaitReleased(max.toMillis())) {
                LOGGER.warn(
                        "timed out closing the database, because reads are still running. This process cannot"
                                + " reopen the database until those reads finish");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
