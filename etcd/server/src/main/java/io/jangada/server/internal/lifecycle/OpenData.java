// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.network.Network;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpInquiry;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.server.StartException;
import io.jangada.server.apply.Applier;
import io.jangada.server.apply.ApplyResult;
import io.jangada.server.apply.TimedMachine;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.internal.Sizes;
import io.jangada.server.internal.ScriptMessages;
import io.jangada.server.internal.directory.DataDirectory;
import io.jangada.server.internal.directory.EmptyState;
import io.jangada.server.internal.directory.Origin;
import io.jangada.server.internal.directory.Quarantine;
import io.jangada.server.internal.directory.StoredMember;
import io.jangada.server.internal.ports.Descriptors;
import io.jangada.server.internal.ports.OriginKeeper;
import io.jangada.server.internal.ports.PeerPort;
import io.jangada.server.internal.restore.EtcdImport;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.server.metrics.TimedBackend;
import io.jangada.wal.WalFormat;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The second step of a start: the data directory, the state and the log. For the starting thread, which it blocks. */
final class OpenData {
    private static final int QUOTA_STEPS = 32;
    private static final long SIZE_STEP_BYTES_MIN = 4 << 10;

    private final SharedParts shared;
    private final ServerConfig config;
    private final TcpInquiry inquiry;
    private final DataDirectory data;
    private final DataDirectory.Identity identity;
    private final Path directory;
    private final Quarantine quarantine;
    private final StateRepair repair;
    private final StateRoom room;
    private final MvccStore store;
    private final Map<Long, List<String>> peerUrls;
    private final boolean beganEmpty;
    private final RaftHost host;

    /**
     * Opens the data. It first finishes an import, a forced cluster or a step of a rebuild, if one is due.
     *
     * @param wires wraps the network to the peers
     */
    OpenData(SharedParts shared, TcpOptions peerOptions, UnaryOperator<Network> wires)
            throws StartException, IOException {
        this.shared = shared;
        config = shared.config();
        inquiry = new TcpInquiry(peerOptions, TcpLimits.DEFAULTS, shared.threads().peerRuntime());
        data = openDirectory(shared, inquiry);
        identity = data.identity();
        directory = config.dataDir().resolve("member");
        quarantine = new Quarantine(directory, config.walDir());
        repair = new StateRepair(identity, config.corruption().rebuild(), quarantine,
                shared.corruptGuard(), shared.ending());
        room = new StateRoom(
                () -> shared.ending().rebuild(RebuildReason.stuck(identity.memberId())));
        store = openState();
        peerUrls = repair.peerUrls();
        beganEmpty = isEmpty();
        host = openLog(wires.apply(network(peerOptions)));
    }

    private static DataDirectory openDirectory(SharedParts shared, TcpInquiry inquiry)
            throws StartException, IOException {
        ServerConfig config = shared.config();
        EtcdImport.run(config);
        DataDirectory.makeWalDirectory(config.walDir(), config.dataDir());
        FirstStart first = new FirstStart(config, inquiry);
        DataDirectory data = shared.teardown().ownData(DataDirectory.open(config.dataDir(), first));
        ForcedCluster.resume(config, data);
        return data;
    }

    private MvccStore openState() throws StartException, IOException {
        MvccStore state = shared.teardown().ownData(repair.open(corrupt -> {
            RocksBackend database = RocksBackend.open(directory.resolve("db"), limits(config),
                    corrupt, room, Applier::check);
            shared.teardown().waitFor(database);
            return new TimedBackend(database, shared.threads().clock(),
                    shared.metrics().store()::committed);
        }));
        try {
            StoredMember.refuseIfRemoved(state, identity.memberId());
        } catch (StartException removed) {
            ScriptMessages.removed(identity.memberId());
            throw removed;
        }
        EmptyState.begin(state, new FileDisk(), config.walDir(),
                new WalIdentity(identity.clusterId(), identity.memberId()),
                quarantine.isStateReplaced());
        return state;
    }

    private boolean isEmpty() throws IOException {
        try (ReadView view = store.view()) {
            return Applier.applied(view).index() == 0
                    && WalFormat.oldest(new FileDisk(), config.walDir(),
                            new WalIdentity(identity.clusterId(), identity.memberId())).isEmpty();
        }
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

    private Network network(TcpOptions peerOptions) throws IOException {
        return new TcpNetwork(new TcpIdentity(identity.clusterId(), identity.memberId()),
                config.listenPeerUrls().stream().map(ServerUrl::address).toList(),
                peerOptions.withAdmission(new PeerPort(new OriginKeeper(data, new SecureRandom()),
                        identity.memberId(), shared.member())),
                TcpLimits.DEFAULTS, shared.threads().peerRuntime());
    }

    private RaftHost openLog(Network network) throws StartException, IOException {
        return shared.teardown().own(repair.open(RaftHost
                .builder(identity.clusterId(), identity.memberId(), directory).network(network)
                .walDirectory(config.walDir()).loops(shared.threads().loops())
                .metrics(shared.metrics().raft()).logDiskBytesMax(shared.options().walBytesMax())
                .tracing(true).version(Applier.VERSION)));
    }

    /** Starts the Raft group, which applies the log to {@code machine}. */
    RaftNode<ApplyResult> startGroup(TimedMachine<ApplyResult> machine)
            throws StartException, IOException {
        RaftNode<ApplyResult> node = host
                .start(GroupSettings.of(config, peerUrls, quarantine.step()), machine);
        GroupInternals.of(node).makeRemovalsFinal(); // ClusterChanges adds no removed ID.
        room.attach(node);
        return node;
    }

    /**
     * Whether the member may give up its state and its log: it got both in this start, and reaches a majority without itself. Otherwise,
     * a majority that restarts with small heaps would give up the cluster's data. Any thread.
     */
    boolean mayStartOver() {
        if (!beganEmpty || shared.ending().ready().isDone()) {
            return false;
        }
        Set<Long> members = repair.peerUrls().keySet();
        long reached = members.stream()
                .filter(id -> id != identity.memberId() && host.network().isConnected(id)).count();
        return 2 * reached > members.size();
    }

    /** Whether the state is rebuilt, and its hash has not matched the other members' yet. Any thread. */
    boolean isUnproven() {
        return quarantine.step() == Quarantine.Step.UNPROVEN;
    }

    DataDirectory.Identity identity() {
        return identity;
    }

    /** The current origin, which the member may have learned since its start. Any thread. */
    Origin origin() {
        return data.identity().origin();
    }

    TcpInquiry inquiry() {
        return inquiry;
    }

    StateRepair repair() {
        return repair;
    }

    MvccStore store() {
        return store;
    }

    RaftHost host() {
        return host;
    }
}
