// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.internal.JarCheck;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raftnode.Answerer;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.checks.Watchdog;
import io.jangada.raftnode.creation.GroupCreation;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.creation.LogStart;
import io.jangada.raftnode.creation.NewGroups;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.gossip.LossDetection;
import io.jangada.raftnode.gossip.PeerRemovals;
import io.jangada.raftnode.gossip.RecoveryNotices;
import io.jangada.raftnode.gossip.ValidGenerations;
import io.jangada.raftnode.leadership.LateProposals;
import io.jangada.raftnode.leadership.LeaderBalancer;
import io.jangada.raftnode.leadership.LeaderDrain;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.GroupClock;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.loops.TickQueue;
import io.jangada.raftnode.loops.WorkCount;
import io.jangada.raftnode.peers.AddressBook;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.peers.Heartbeats;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.peers.StoredMembers;
import io.jangada.raftnode.peers.UnknownGroups;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.repair.FounderCheck;
import io.jangada.raftnode.repair.LossScope;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.MemberRecord;
import io.jangada.raftnode.repair.MixedVolumes;
import io.jangada.raftnode.repair.NewDirectory;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.Volumes;
import io.jangada.raftnode.snapshots.SaveWatch;
import io.jangada.raftnode.snapshots.SnapshotDirectory;
import io.jangada.raftnode.snapshots.SnapshotSlots;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.raftnode.state.Agreement;
import io.jangada.raftnode.state.BindingsFile;
import io.jangada.raftnode.state.Groups;
import io.jangada.raftnode.state.HistoryFile;
import io.jangada.raftnode.storage.FairScheduler;
import io.jangada.raftnode.storage.LogMemory;
import io.jangada.raftnode.storage.SlowDisk;
import io.jangada.raftnode.storage.WalOpener;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.raftnode.trace.Instruments;
import io.jangada.wal.SlotFile;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.Wal;
import io.jangada.wal.WalIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The open log, network and loops of a host, and the groups that run on them. {@code RaftHost} describes the methods that it forwards to
 * this class. Thread-safe.
 */
public final class OpenHost {
    /** The memory that the host keeps from compacted logs, to reuse it for growing ones. */
    private static final long SLAB_BYTES_MAX = Math.min(64 << 20,
            Runtime.getRuntime().maxMemory() / 16);

    /** The memory for the logs of all groups. */
    private static final long LOGS_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private static final Logger LOGGER = System.getLogger(OpenHost.class.getName());
    private static final long CLOSE_MILLIS = 5_000;
    private static final int SNAPSHOTS_RETAINED = 3;

    /* The parts that all groups share. Only RunningNode reads them from here. */
    final HostSettings settings;
    final Clock clock;
    final GroupClock suspendableClock;
    final EventLoop nodeLoop;
    final TickQueue ticks;
    final ApplyPool applyPool;
    /** Writes and deletes files in the background. The host waits for its tasks: the directory's next owner must find the files at rest. */
    final Executor fileWork;
    final WorkCount fileTasks = new WorkCount();
    final LogBursts bursts;
    final Instruments instruments;
    final GroupRegistry groups = new GroupRegistry();
    final WalWriter writer;
    final FairScheduler scheduler;
    final SlabPool slabs = new SlabPool(SLAB_BYTES_MAX);
    final LogMemory logMemory;
    final SnapshotDirectory snapshots;
    final Snapshots.Shared sharedSnapshots;
    final Peers peers;
    final StoredMembers storedMembers;
    final FormerGroups formerGroups;
    final ValidGenerations generations;
    final RecoveryNotices recoveries;
    final Heartbeats heartbeats;
    final UnknownGroups unknownGroups;
    final MemberFile memberFile;
    final BindingsFile bindings;
    final HistoryFile histories;
    final PromiseLedger ledger;
    final MixedVolumes volumes;
    final LossScope lossScope;
    final LossDetection lossDetection;
    final Introductions introductions;
    final LeaderBalancer balancer;
    final Questions questions;
    final GroupData data;

    private final EventLoop walLoop;
    private final HostNetwork transport;
    private final SlotFile record;
    private final NewDirectory newDirectory;
    private final LifeCycle lifeCycle;
    private final NewGroups newGroups;
    private final AtomicBoolean closing = new AtomicBoolean();
    final CompletableFuture<Void> closed = new GuardedFuture<>();
    /** Whether all groups have stopped and the host closes its files. Written by the WAL loop, read by any loop. */
    private volatile boolean isClosingFiles;

    private OpenHost(HostSettings from, HostNetwork transport, EventLoop nodeLoop,
            EventLoop walLoop, Wal wal, SnapshotStore store, SlotFile record,
            NewDirectory newDirectory, boolean logIsLost) throws IOException {
        settings = from;
        this.transport = transport;
        this.nodeLoop = nodeLoop;
        this.walLoop = walLoop;
        this.record = record;
        this.newDirectory = newDirectory;
        long memberId = from.memberId();
        Network network = transport.network();
        long nonce = from.random().nextLong();
        memberFile = new MemberFile(record, from.identity(), nonce, walLoop, nodeLoop,
                this::fail);
        Run run = memberFile.saved().run();
        bindings = new BindingsFile(from.disk(), from.walDirectory(), from.identity());
        histories = new HistoryFile(from.disk(), from.walDirectory(), from.identity());

        clock = from.loops().clock();
        suspendableClock = new GroupClock(clock);
        ticks = new TickQueue(nodeLoop, clock, run.nonce() >>> Integer.SIZE);
        applyPool = new ApplyPool(from.loops(), memberId, from.applyThreads(), groups::count,
                this::fail);
        fileWork = task -> fileTasks.maybeExecute(from.loops().background(), task);
        bursts = new LogBursts(memberId, nodeLoop);
        instruments = new Instruments(from.metrics(), clock);

        writer = new WalWriter(wal, walLoop, instruments, from.logDiskBytesMax());
        scheduler = new FairScheduler(nodeLoop, fileWork, network::isCongested,
                from.applyThreads());
        logMemory = new LogMemory(LOGS_BYTES_MAX);
        snapshots = new SnapshotDirectory(store, from.disk(), from.clusterId(), fileWork);
        sharedSnapshots = new Snapshots.Shared(snapshots, new SnapshotSlots(nodeLoop, clock),
                new SaveWatch(snapshots),
                network, nodeLoop, from.loops().background());

        var book = new AddressBook(memberId, network,
                AddressFile.ofHost(from.disk(), from.peersDirectory()), fileWork);
        peers = new Peers(memberId, network, book, clock);
        storedMembers = new StoredMembers(peers, from.disk(), from.peersDirectory());
        formerGroups = new FormerGroups(memberId, from.disk(), from.peersDirectory(), fileWork);
        generations = new ValidGenerations(from.disk(), from.walDirectory(), from.identity(),
                fileWork, nodeLoop, group -> node(group).ifPresent(RunningNode::lineageChanged));
        recoveries = new RecoveryNotices(generations, peers, run);
        heartbeats = new Heartbeats(peers, nodeLoop, suspendableClock, run.nonce(),
                this::rowChanged);
        unknownGroups = new UnknownGroups(memberId, clock, bursts, nodeLoop, heartbeats,
                groups::runs);

        Groups<ReportedGroup> voting = groups.view(RunningNode::reported);
        volumes = new MixedVolumes(from.volumes(), nonce, memberFile, writer::stored);
        lossScope = new LossScope(memberFile, from.volumes().lossMark(),
                volumes, walLoop, writer::stored, storedMembers::votesAlone);
        ledger = new PromiseLedger(peers, memberFile, writer::stored, voting, from.disk(), fileWork,
                clock);
        lossDetection = new LossDetection(peers, voting, memberFile, ledger, lossScope,
                newDirectory, histories, clock, fileWork);
        introductions = new Introductions(peers, voting, lossDetection,
                new PeerRemovals(peers, voting, formerGroups, ledger, heartbeats,
                        groups.view(RunningNode::reads), nodeLoop),
                nodeLoop, clock,
                from.version(), this::fail);
        balancer = new LeaderBalancer(peers, groups.view(node -> node.leadership().next()),
                nodeLoop, clock, from.balancesLeaders());
        questions = new Questions(network, nodeLoop, clock, run.nonce());
        data = new GroupData(memberId, writer, walLoop, snapshots, storedMembers,
                from::sessionUse, ledger, lossScope, bindings, histories, generations,
                closing::get);
        lifeCycle = new LifeCycle(from, transport, groups, new GroupCreation(data, peers, bursts),
                new LogStart(data, memberFile, bursts, logIsLost),
                newDirectory, peers, introductions, bursts, fileTasks, this::assemble);
        newGroups = new NewGroups(data, memberFile, formerGroups, peers, questions,
                groups.view(RunningNode::founder), nodeLoop, fileWork);
    }

    /** Opens the log, then the network. If a step fails, closes everything that it has opened. */
    static OpenHost open(HostSettings from) throws IOException {
        if (from.transport().plugged() == null) {
            JarCheck.requireNetty(); // Before the disk changes, and before any thread starts.
        }
        WalIdentity identity = from.identity();
        Volumes volumes = from.volumes();
        boolean hadLog = volumes.haveHadLog();
        volumes.check(from.wal());
        Wal wal = new WalOpener(from.disk(), from.walDirectory(), from.wal(), identity,
                from.loops().background()).open(from.damagedLog(), from.peersDirectory());
        HostNetwork transport = null;
        SlotFile record = null;
        NewDirectory newDirectory = null;
        List<EventLoop> loops = List.of();
        boolean opened = false;
        try {
            SnapshotStore snapshots = SnapshotStore.open(from.disk(), from.snapshotDirectory(),
                    identity, SNAPSHOTS_RETAINED);
            record = SlotFile.open(from.disk(), HostFile.MEMBER.in(from.walDirectory()),
                    MemberRecord.VERSION, MemberRecord.SLOT_BYTES);
            transport = HostNetwork.of(identity, from.transport(), from.loops().background(),
                    from.random());
            String id = Long.toHexString(from.memberId());
            AtomicReference<OpenHost> made = new AtomicReference<>();
            EventLoop nodeLoop = from.loops().loop("raft-node-" + id,
                    cause -> made.get().fail(cause));
            EventLoop walLoop = from.loops().loop("wal-" + id, cause -> made.get().fail(cause));
            loops = List.of(walLoop, nodeLoop);
            newDirectory = NewDirectory.open(from.disk(), from.walDirectory(), wal.groups(),
                    walLoop, cause -> made.get().fail(cause));
            OpenHost host = new OpenHost(from, transport, nodeLoop, walLoop, wal, snapshots,
                    record, newDirectory, hadLog && wal.isNew());
            loops = host.loops();
            made.set(host);
            host.lifeCycle.open(wal);
            transport.network().start(host.newMessageHandler());
            host.introductions.start();
            new SlowDisk(host.writer::forcingNanos, host::diskSlow).watch(nodeLoop);
            new Watchdog(nodeLoop, host.sharedSnapshots.watch(), host.writer.stalls(),
                    host.applyPool, host.peers,
                    host.introductions, host.groups.view(RunningNode::watched))
                    .watch();
            opened = true;
            return host;
        } finally {
            if (!opened) {
                loops.forEach(EventLoop::close);
                closeAndLog("log", wal);
                if (record != null) {
                    closeAndLog("member's record", record);
                }
                if (newDirectory != null) {
                    closeAndLog("record of answers", newDirectory);
                }
                if (transport != null) {
                    closeAndLog("network", transport::close);
                }
            }
        }
    }

    private <R> RunningNode<R> assemble(GroupConfig config, StateMachine<R> machine,
            Agreement agreement, FounderCheck.Choice choice) throws IOException {
        return new RunningNode<>(this, config, machine, agreement, choice);
    }

    private PeerMessageHandler newMessageHandler() {
        return new PeerMessageHandler(settings.clusterId(), groups, nodeLoop, peers, heartbeats,
                introductions, questions, balancer, unknownGroups, newGroups, recoveries);
    }

    public LifeCycle lifeCycle() {
        return lifeCycle;
    }

    public NewGroups newGroups() {
        return newGroups;
    }

    public int lowestVersion(long group) {
        RunningNode<?> node = groups.get(group);
        if (node == null) {
            throw new IllegalArgumentException("group " + group + " is not started on this host");
        }
        return node.proposals().lowestVersion();
    }

    public int version(long member) {
        return introductions.versions().of(member);
    }

    public CompletableFuture<AskResult> ask(long member, Bytes question, Duration patience) {
        return questions.ask(member, question, patience);
    }

    public void answerWith(Answerer answerer) {
        questions.answerWith(answerer);
    }

    public Network network() {
        return transport.network();
    }

    public List<HostPort> boundAddresses() {
        return transport.boundAddresses();
    }

    /** The groups that have started, including those that have stopped since. */
    public Collection<RunningNode<?>> nodes() {
        return groups.all();
    }

    public Optional<RunningNode<?>> node(long group) {
        return Optional.ofNullable(groups.get(group));
    }

    public HostSettings settings() {
        return settings;
    }

    public MixedVolumes volumes() {
        return volumes;
    }

    public WalWriter writer() {
        return writer;
    }

    public Run run() {
        return memberFile.saved().run();
    }

    public Peers peers() {
        return peers;
    }

    /** Records the start of a group. Node loop. */
    void groupBegins() {
        if (groups.count() > 1) {
            heartbeats.turnOn();
        }
        unknownGroups.groupStarted();
    }

    private void rowChanged(long peer, long group) {
        RunningNode<?> node = groups.get(group);
        if (node == null || node.group().isStopped()) {
            unknownGroups.rowChanged(peer, group);
        } else {
            node.rowChanged(peer);
        }
    }

    private void diskSlow(long forceNanos) {
        Duration fsync = Duration.ofNanos(forceNanos);
        groups.all().forEach(node -> node.inbox()
                .postQuietly(() -> node.group().observers().tell(one -> one.diskSlow(fsync))));
    }

    /** Stops all groups after an unexpected failure. The data stays. */
    private void fail(Throwable cause) {
        if (isClosingFiles) { // A late task finds its file closed.
            return;
        }
        LOGGER.log(Level.ERROR,
                "a loop failed, the member stops hint=\"an internal thread threw an unexpected exception. Keep the"
                        + " data directory, restart the member, and report the stack trace\"",
                cause);
        groups.all().forEach(node -> node.inbox().fail(cause));
    }

    public CompletableFuture<Void> closeAsync() {
        if (!closing.compareAndSet(false, true)) {
            return closed;
        }
        nodeLoop.execute(this::declineLeadership);
        var late = new LateProposals(
                groups.view(node -> new LateProposals.Leaving(node.group(),
                        node.leadership().handOver())),
                questions, nodeLoop, clock, this::stopAll);
        CompletableFuture<?> _ = LeaderDrain
                .begin(nodeLoop, groups.<Supplier<CompletableFuture<Boolean>>>view(
                        node -> node.leadership().handOver()::requestNow).all())
                .whenComplete((_, _) -> late.await());
        return closed;
    }

    private void declineLeadership() {
        balancer.close();
        peers.leave();
        introductions.announce();
    }

    private void stopAll() {
        questions.close();
        snapshots.store().close();
        List<CompletableFuture<?>> stopped = new ArrayList<>();
        groups.all().forEach(group -> stopped.add(group.stop()));
        CompletableFuture<?> _ = all(stopped)
                .thenCompose(_ -> fileTasks.close())
                .whenComplete((_, _) -> walLoop.execute(() -> {
                    isClosingFiles = true;
                    bursts.flush();
                    closeAndLog("log", writer::close);
                    closeAndLog("member's record", record);
                    closeAndLog("record of answers", newDirectory);
                    settings.loops().background().execute(() -> {
                        closeAndLog("network", transport::close);
                        applyPool.whenDone(() -> {
                            endLoops();
                            closed.complete(null);
                        });
                    });
                }));
    }

    /** Closes {@code held}; a failure is only logged, so that the caller goes on closing. */
    private static void closeAndLog(String what, Closeable held) {
        try {
            held.close();
        } catch (IOException | RuntimeException e) {
            LOGGER.log(Level.WARNING, "failed to close the " + what + ", continuing the shutdown",
                    e);
        }
    }

    private void endLoops() {
        loops().forEach(EventLoop::close);
    }

    private List<EventLoop> loops() {
        return Stream
                .concat(Stream.of(walLoop, nodeLoop), applyPool.threads().stream())
                .toList();
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    public void close() {
        CompletableFuture<Void> end = closeAsync();
        if (loops().stream().anyMatch(EventLoop::inLoop) || applyPool.inBackground()) {
            return;
        }
        try {
            end.get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOGGER.log(Level.WARNING,
                    "not closed in order hint=\"the host's shutdown failed or timed out, so a state machine call"
                            + " or a snapshot may still be running\"",
                    e);
        }
    }
}
