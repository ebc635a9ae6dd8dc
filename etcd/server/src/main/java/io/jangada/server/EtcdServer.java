// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.CompactionRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WatchHub;
import io.jangada.mvcc.WatchLimits;
import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.mvcc.rocksdb.RocksLimits;
import io.jangada.network.Network;
import io.jangada.network.tcp.NettyLoops;
import io.jangada.network.tcp.TcpIdentity;
import io.jangada.network.tcp.TcpInquiry;
import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.network.tcp.TcpOptions;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.network.tls.TlsContexts;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.server.answer.LongAnswers;
import io.jangada.server.apply.Applier;
import io.jangada.server.apply.ApplyResult;
import io.jangada.server.apply.Members;
import io.jangada.server.apply.TimedMachine;
import io.jangada.server.apply.internal.EntryMemory;
import io.jangada.server.auth.AuthStore;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.JwtTokens;
import io.jangada.server.auth.SimpleTokens;
import io.jangada.server.auth.Tokens;
import io.jangada.server.calls.internal.LazyMember;
import io.jangada.server.cluster.ClusterChanges;
import io.jangada.server.cluster.ClusterVersion;
import io.jangada.server.cluster.VoterPromotion;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.config.internal.Sizes;
import io.jangada.server.console.Console;
import io.jangada.server.corruption.CorruptionChecker;
import io.jangada.server.error.EtcdError;
import io.jangada.server.grpc.CorruptGuard;
import io.jangada.server.grpc.GatedRegistry;
import io.jangada.server.grpc.ResponseBudget;
import io.jangada.server.http.HttpSite;
import io.jangada.server.http.LocalChannel;
import io.jangada.server.http.WarmUp;
import io.jangada.server.internal.EmptyState;
import io.jangada.server.internal.FirstVersion;
import io.jangada.server.internal.Publisher;
import io.jangada.server.internal.QuotaGrace;
import io.jangada.server.internal.Readiness;
import io.jangada.server.internal.ScriptMessages;
import io.jangada.server.internal.health.Checkup;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.leader.LeaderCalls;
import io.jangada.server.leader.LeaderDesk;
import io.jangada.server.lease.LeaseKeeper;
import io.jangada.server.member.LocalMember;
import io.jangada.server.metrics.ServerMetrics;
import io.jangada.server.metrics.TimedBackend;
import io.jangada.server.trace.Sampler;
import io.jangada.server.trace.Timelines;
import io.jangada.server.trace.Traces;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.FileDisk;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running member: consensus, store and API in this process. Thread-safe. */
public final class EtcdServer implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdServer.class);
    static final long GROUP = 1;
    private static final int QUOTA_STEPS = 32;
    private static final long SIZE_STEP_BYTES_MIN = 4 << 10;
    /** How long a member that was asked to stop waits for its files. */
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
    /** The same for a member that stops by itself: nobody waits for it, but its owner will start it again. */
    private static final Duration END_MAX = Duration.ofMinutes(1);
    private static final long MEMBER_LOOK_NANOS = Duration.ofMillis(20).toNanos();

    private final ServerConfig config;
    private final ServerOptions options;
    private final UnaryOperator<Network> wires;
    private final Sampler sampler;
    private final Sizes sizes = Sizes.ofProcess();
    private final GatedRegistry registry = new GatedRegistry();
    private final ServerLoops loops = new ServerLoops();
    private final EventLoopGroup clientLoops;
    /** Apart from the clients' loops, so that heartbeats and entries do not wait behind requests. */
    private final EventLoopGroup peerLoop;
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final EventLoop loop;
    private final EventLoop watchLoop;
    private final LeaseKeeper leases;
    private final AuthStore auth = new AuthStore();
    private final ServerMetrics metrics;
    private final Console console;
    private final ThreadPoolExecutor readers;
    private final ThreadPoolExecutor shortReaders;
    private final Ending ending;
    private final CorruptGuard corruptGuard = new CorruptGuard();
    private final LongAnswers answers;
    private final ResponseBudget budget;
    private final Traces traces = new Traces();
    private final MemberTls tls;
    /** Used by the starting thread only, like the two fields below. */
    private TcpOptions peerOptions = TcpOptions.PLAIN;
    private @Nullable ClientPorts ports;
    private boolean closed;
    /** The starting thread writes it; the stopping thread reads it. */
    private volatile @Nullable RocksBackend rows;
    /** The starting thread writes it once; the Netty loops read it. */
    private volatile @Nullable LocalMember member;

    private EtcdServer(ServerConfig config, ServerOptions options, UnaryOperator<Network> wires,
            Sampler sampler) {
        this.config = config;
        this.options = options;
        this.wires = wires;
        this.sampler = sampler;
        this.metrics = new ServerMetrics(config.http().extensiveMetrics());
        this.console = new Console(config.http(), metrics);
        this.answers = new LongAnswers(new SecureRandom(), metrics::sent);
        this.ending = new Ending(config.name(), () -> release(END_MAX));
        this.budget = new ResponseBudget(config.limits().responseBytesMax());
        this.clientLoops = NettyLoops.create(sizes.clientLoops(),
                new DefaultThreadFactory("clients"));
        this.peerLoop = NettyLoops.create(1, new DefaultThreadFactory("peers"));
        this.loop = loops.loop("server-" + config.name(), ending::failed);
        this.watchLoop = loops.loop("watch-" + config.name(), ending::failed);
        this.tls = new MemberTls(config, loops.background());
        this.leases = new LeaseKeeper(loop, loops.clock(), options.leaseCheckpointInterval());
        this.readers = readers("read-");
        this.shortReaders = readers("short-read-");
    }

    private ThreadPoolExecutor readers(String names) {
        return new ThreadPoolExecutor(sizes.readers(), sizes.readers(), 0, TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(config.limits().rangesWaitingMax()),
                Thread.ofPlatform().daemon().name(names + config.name() + "-", 0).factory());
    }

    /**
     * Starts a member. Blocks while it reads the disk, but does not wait for a leader. If the member finds that its state must be rebuilt,
     * it has already stopped when this method returns: {@link #stopped} ends with a {@link RebuildNeededException}.
     *
     * @throws StartException if a port is in use; if the data directory is locked, damaged, unreadable or another member's; or if it is new
     *     and the flags for the initial cluster do not fit together. If a port is in use, nothing is written except certificates that the
     *     member makes for itself
     */
    public static EtcdServer start(ServerConfig config) throws StartException {
        return start(config, ServerOptions.DEFAULT);
    }

    /**
     * Starts a member with other options than the defaults.
     *
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer start(ServerConfig config, ServerOptions options)
            throws StartException {
        return startTraced(config, options, Sampler.NONE);
    }

    /**
     * Starts a member with a modified network to its peers: for tests that disconnect it.
     *
     * @param wires wraps the member's network
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer start(ServerConfig config, UnaryOperator<Network> wires)
            throws StartException {
        return started(new EtcdServer(config, ServerOptions.DEFAULT, wires, Sampler.NONE));
    }

    /**
     * Starts a member with distributed tracing.
     *
     * @param sampler chooses calls, and gets their timelines
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer startTraced(ServerConfig config, Sampler sampler)
            throws StartException {
        return startTraced(config, ServerOptions.DEFAULT, sampler);
    }

    /**
     * Starts a member with distributed tracing, and with other options than the defaults.
     *
     * @throws StartException as {@link #start(ServerConfig)}
     */
    public static EtcdServer startTraced(ServerConfig config, ServerOptions options,
            Sampler sampler) throws StartException {
        return started(new EtcdServer(config, options, UnaryOperator.identity(), sampler));
    }

    private static EtcdServer started(EtcdServer server) throws StartException {
        ServerConfig config = server.config;
        try {
            if (!DataDirectory.hasMember(config.dataDir()) && !EtcdImport.isDue(config)) {
                config.checkFirstStart();
            }
            server.run(server.listen());
        } catch (StartException refused) {
            server.giveUp(refused);
        } catch (ConfigException | IOException | RuntimeException | LinkageError failed) {
            server.giveUp(StartException.because(failed, config));
        }
        return server;
    }

    /** Lets the leases expire earlier by {@code span}, if this member leads: for tests that cannot wait. */
    public void advanceLeases(Duration span) {
        leases.advance(span);
    }

    /* While the member applies old entries again, it may find that it must be rebuilt. The caller learns that from stopped(), as if it were
     * found a moment later. */
    private void giveUp(StartException why) throws StartException {
        release(CLOSE_MAX);
        if (!ending.isForARebuild()) {
            throw why;
        }
    }

    private HttpSite listen() throws StartException, IOException {
        config.tlsNotes().forEach(LOGGER::warn);
        TlsContexts clientTls = tls.clients().orElse(null);
        for (ServerUrl url : config.listenPeerUrls()) {
            try {
                Listening at = Listening.at(url);
                at.clear();
                at.check();
            } catch (IOException busy) {
                throw new StartException("cannot listen on peer URL " + url + ": "
                        + busy.getMessage(), busy);
            }
        }
        HttpSite site = new HttpSite(config, this::member, metrics::text,
                new LocalChannel(registry, metrics.grpc(), budget), metrics::healthTold,
                Optional.of(console).filter(Console::isOn));
        ClientPorts opening = new ClientPorts(config, clientLoops, registry, metrics.grpc(), site,
                answers, clientTls);
        own(opening);
        opening.open();
        ports = opening;
        return site;
    }

    private void run(HttpSite site) throws StartException, IOException {
        peerOptions = tls.peers();
        Tokens tokens = tokens(); // Before entries are applied, since some of them store tokens.
        EtcdImport.run(config);
        DataDirectory.makeWalDirectory(config.walDir(), config.dataDir());
        DataDirectory data = DataDirectory.open(config.dataDir(), new FirstStart(config,
                new TcpInquiry(peerOptions, TcpLimits.DEFAULTS, runtime())));
        own(data);
        ForcedCluster.resume(config, data);
        DataDirectory.Identity identity = data.identity();
        Path directory = config.dataDir().resolve("member");
        Quarantine quarantine = new Quarantine(directory, config.walDir());
        StateRepair repair = new StateRepair(identity, config.corruption().rebuild(), quarantine,
                corruptGuard, ending);
        StateRoom room = new StateRoom(
                () -> ending.leave(RebuildNeededException.stuck(identity.memberId())));
        MvccStore store = repair.open(corrupt -> {
            RocksBackend opening = RocksBackend.open(directory.resolve("db"), limits(config),
                    corrupt, room, Applier::check);
            rows = opening;
            return new TimedBackend(opening, loops.clock(), metrics.store()::committed);
        });
        own(store);
        try {
            refuseIfRemoved(store, identity.memberId());
        } catch (StartException removed) {
            ScriptMessages.removed(identity.memberId());
            throw removed;
        }
        EmptyState.begin(store, new FileDisk(), config.walDir(),
                new WalIdentity(identity.clusterId(), identity.memberId()),
                quarantine.step() != Quarantine.Step.NONE);
        Map<Long, List<String>> peerUrls = repair.peerUrls();
        RaftHost host = repair.open(RaftHost
                .builder(identity.clusterId(), identity.memberId(), directory)
                .network(wires.apply(peers(data)))
                .walDirectory(config.walDir()).loops(loops).metrics(metrics.raft())
                .logDiskBytesMax(options.walBytesMax()).tracing(true)
                .version(Applier.VERSION));
        own(host);
        WatchHub hub = WatchHub.attach(store, watchLoop, WatchLimits.DEFAULT);
        store.listen(metrics.store().counting(hub));
        CorruptionChecker corruption = new CorruptionChecker(config.corruption(),
                identity.memberId(), () -> quarantine.step() == Quarantine.Step.UNPROVEN,
                repair::named);
        AppliedEffects effects = new AppliedEffects(store, loops::applyLoop,
                config.compactionPace(), leases, corruption,
                metrics.store(), loops.clock());
        Applier applier = new Applier(store, members(identity), effects, auth);
        RaftNode<ApplyResult> node = host.start(
                GroupSettings.of(config, peerUrls, quarantine.step()),
                new TimedMachine<>(applier,
                        loops.clock(), config.warningApplyDuration(),
                        new StartingTimes<>(metrics.machine(), ending.ready())));
        room.attach(node);
        LocalMember started = new LocalMember(config, identity.clusterId(), identity.memberId(),
                store, node, new RequestLoop(loop), loops.clock(),
                task -> readers.execute(RequestLoop.guarded(task)),
                task -> shortReaders.execute(RequestLoop.guarded(task)));
        metrics.attach(started, host.network());
        metrics.attach(started, leases, auth);
        member = started;
        node.addObserver(new MemberObserver(identity.memberId(), leases, metrics,
                () -> ending.removed(identity.memberId(), loop), repair::stopped));
        leases.start(started);
        effects.finish(store.compactRevision()); // The last stop may have interrupted a compaction.
        loops.applyLoop().ifPresent(apply -> apply.execute(() -> {
            store.countKeys(loops.background(), apply);
            store.countBytes(loops.background(), apply);
        }));
        new AutoCompactor(loop, store::revision, () -> started.status().isLeader(),
                (revision, done) -> compact(started, revision, done))
                .start(config.autoCompaction());
        new VoterPromotion(started).start();
        new ClusterVersion(started, () -> host.lowestVersion(GROUP), host::version).start();
        FirstVersion first = new FirstVersion(started, Applier.VERSION, host::version);
        first.start();
        new QuotaGrace(started).start();
        corruption.start(started);
        ReportService reports = judgeHealth(started, host, site);
        LeaderDesk desk = new LeaderDesk(started, leases,
                new ClusterChanges(started, host.network()::isConnected));
        Timelines timelines = new Timelines(traces, node, host::ask, started::name,
                new RequestLoop(loop), loops.clock(), new SecureRandom());
        LazyMember lazy = new LazyMember(node, new RequestLoop(loop));
        Answerer answerer = timelines.answerer(console.attach(started, host.network(), desk));
        host.answerWith((from, question, reply) -> {
            var unusedEnd = lazy.read(); // The console and traces show what this member does.
            answerer.answer(from, question, reply);
        });
        console.show(traces);
        ClientServices.Parts parts = new ClientServices.Parts(started, auth, tokens,
                new LeaderCalls(started, desk, host::ask), corruptGuard, answers, budget,
                corruption, host::ask, traces, timelines, sampler, reports, lazy);
        if (node.status().confState().voters().size() != 1) {
            WarmUp.run(); // Meanwhile, the member finds a leader. A single member does not wait for that.
        }
        if (config.corruption().initialCheck()) {
            corruption.checkInitially(started, isSound -> {
                if (isSound) {
                    serve(parts, hub, first);
                } else {
                    repair.refused();
                }
            });
        } else {
            serve(parts, hub, first);
        }
    }

    /* The metrics, the console and the doctor all show this one judgement. */
    private ReportService judgeHealth(LocalMember started, RaftHost host, HttpSite site) {
        Checkup checkup = Checkup.start(started, host, tls.opened(), loops.background());
        ReportService reports = new ReportService(checkup, () -> auth.state().enabled());
        metrics.attachHealth(() -> checkup.latest().gauges());
        console.showHealth(() -> checkup.latest().json());
        site.showFindings(reports::forAnyone);
        return reports;
    }

    /* Until an upgrade ends, the quota counts the size on disk. It is measured often enough for a small quota. */
    private RocksLimits limits(ServerConfig config) {
        RocksLimits limits = sizes.database()
                .withOpenFilesMax(Descriptors.ofProcess().forTables());
        return config.quotaBackendBytes() <= 0
                ? limits
                : limits.withSizeStepBytes(Math.clamp(
                        config.quotaBackendBytes() / QUOTA_STEPS, SIZE_STEP_BYTES_MIN,
                        limits.sizeStepBytes()));
    }

    static void refuseIfRemoved(MvccStore store, long self) throws StartException {
        try (ReadView view = store.view()) {
            if (Members.removed(view).contains(self)) {
                throw new StartException(Ending.removedLine(self));
            }
        }
    }

    private Network peers(DataDirectory data) throws IOException {
        DataDirectory.Identity identity = data.identity();
        return new TcpNetwork(new TcpIdentity(identity.clusterId(), identity.memberId()),
                config.listenPeerUrls().stream().map(ServerUrl::address).toList(),
                peerOptions.withAdmission(new OriginKeeper(data, new SecureRandom()))
                        .withHooks(new PeerPort(identity.memberId(), this::member)),
                TcpLimits.DEFAULTS, runtime());
    }

    private Tokens tokens() throws StartException {
        return switch (config.auth().token()) {
            case AuthConfig.Jwt jwt -> {
                try {
                    yield JwtTokens.open(jwt, InstantSource.system());
                } catch (ConfigException unusable) {
                    throw new StartException(String.valueOf(unusable.getMessage()), unusable);
                }
            }
            case AuthConfig.Simple ignored -> {
                SimpleTokens simple = new SimpleTokens(config.auth().simpleTtl(),
                        loops.clock()::nanos, this::applied, new SecureRandom());
                auth.observe(simple);
                yield simple;
            }
        };
    }

    private TcpRuntime runtime() {
        return new TcpRuntime(peerLoop, loops.background(), new SplittableRandom(),
                InstantSource.system());
    }

    private long applied() {
        LocalMember present = member;
        return present == null ? 0 : present.status().applied();
    }

    private void serve(ClientServices.Parts parts, WatchHub hub, FirstVersion first) {
        ClientServices services = new ClientServices(parts, loop, hub, watchLoop, clientLoops,
                loops.clock());
        own(services);
        metrics.attach(hub, services::watchStreamCount);
        metrics.attach(services.services());
        openOnceCaughtUp(parts.member(), first, () -> {
            registry.open(services.services(), services.guards());
            console.serve(services.access(), parts.peers());
            new Publisher(parts.member(), EntryMemory.ofProcess(), () -> published(parts.member()))
                    .start();
        });
    }

    /* Before that, the state is older than what clients have already seen. It may lack users, or even this member's own entry. And
     * proposals from this time might be applied by a snapshot, and then nobody answers them. */
    private void openOnceCaughtUp(LocalMember started, FirstVersion first, Runnable opening) {
        Runnable again = () -> loop.schedule(() -> openWithoutLeader(started, first, opening),
                MEMBER_LOOK_NANOS);
        started.readIndex(() -> loop.execute(() -> first.await(opening, again)), refusal -> {
            if (refusal != EtcdError.STOPPED) {
                again.run();
            }
        });
    }

    /* Without a leader, there may be nothing newer to wait for. But a member that has never served has nothing to show. */
    private void openWithoutLeader(LocalMember started, FirstVersion first, Runnable opening) {
        if (started.status().leader() == 0 && started.hasPublished()) {
            opening.run();
        } else {
            openOnceCaughtUp(started, first, opening);
        }
    }

    static List<Member> members(DataDirectory.Identity identity) {
        List<Member> members = new ArrayList<>();
        identity.peerUrls().forEach((id, urls) -> members.add(Member.newBuilder().setID(id)
                .setRaftAttributes(RaftAttributes.newBuilder().addAllPeerUrls(urls)).build()));
        return members;
    }

    private static void compact(LocalMember started, long revision, Consumer<Boolean> done) {
        started.propose(Caller.MEMBER, InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision)).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long at) {
                        done.accept(true);
                    }

                    @Override
                    public void failed(EtcdError error) {
                        done.accept(error == EtcdError.COMPACTED);
                    }
                });
    }

    private void published(LocalMember started) {
        if (ports != null) {
            ports.logServing();
        }
        Readiness.await(started, () -> {
            ScriptMessages.ready();
            ending.served();
        });
    }

    /** The member that is served; empty before it has started. Any thread. */
    Optional<LocalMember> member() {
        return Optional.ofNullable(member);
    }

    /** Stops the member: see {@link Ending#failed}. */
    void failed(Throwable failure) {
        ending.failed(failure);
    }

    /**
     * Completes when this member serves clients and votes, so that another member may stop; exceptionally if it stops before. A member that
     * was added as a learner only has to serve.
     */
    public CompletableFuture<Void> ready() {
        return ending.ready();
    }

    /**
     * Completes when this member has stopped; exceptionally, with the failure, if it was not asked to stop. After a
     * {@link RebuildNeededException} or a {@link DiskFailedException}, start it again with the same configuration.
     */
    public CompletableFuture<Void> stopped() {
        return ending.stopped();
    }

    /** The addresses of the gRPC ports, with the port numbers that were bound. */
    public List<InetSocketAddress> clientAddresses() {
        return Objects.requireNonNull(ports).clientAddresses();
    }

    /**
     * The addresses of the ports that serve only HTTP, with the port numbers that were bound: first those for clients, then those for
     * metrics.
     */
    public List<InetSocketAddress> httpAddresses() {
        return Objects.requireNonNull(ports).httpAddresses();
    }

    /**
     * Stops the member. If it is the leader, it first transfers the leadership. It answers open requests, and closes its files. This takes
     * at most 1.5 s, or 5 s if the disk is slow. Idempotent.
     */
    @Override
    public void close() {
        ending.closing();
        release(CLOSE_MAX);
        ending.closed();
    }

    private synchronized void own(AutoCloseable one) {
        opened.add(one);
        if (closed) {
            throw new IllegalStateException("the member failed while it was starting");
        }
    }

    private void closeOwned() {
        for (AutoCloseable one : opened.reversed()) {
            try {
                one.close();
            } catch (Exception failed) {
                LOGGER.warn("closing failed", failed);
            }
        }
        opened.clear();
    }

    /* The caller may delete the directory, or start the member again, as soon as it has stopped. But the thread that ends the last read
     * closes the database, and writes files while it does. */
    private void release(Duration max) {
        long begunNanos = loops.clock().nanos();
        closeParts();
        long leftMillis = max.minusNanos(loops.clock().nanos() - begunNanos).toMillis();
        RocksBackend open = rows;
        try {
            if (open != null && !open.awaitReleased(leftMillis)) {
                LOGGER.warn("reads of the state have not ended: this process cannot open it again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void closeParts() {
        if (closed) {
            closeOwned(); // The starting thread may have opened more parts in the meantime.
            return;
        }
        closed = true;
        if (ports != null) {
            ports.leave();
        }
        closeOwned();
        loop.close();
        watchLoop.close();
        readers.shutdown();
        shortReaders.shutdown();
        loops.close();
        for (EventLoopGroup group : List.of(clientLoops, peerLoop)) {
            boolean ignored = group.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(250, TimeUnit.MILLISECONDS);
        }
    }
}
