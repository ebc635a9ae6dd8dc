// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.internal.JarCheck;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.checks.Watchdog;
import io.jangada.raftnode.creation.GroupCreation;
import io.jangada.raftnode.creation.GroupData;
import io.jangada.raftnode.creation.LogStart;
import io.jangada.raftnode.creation.NewGroups;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.leadership.LateProposals;
import io.jangada.raftnode.leadership.LeaderDrain;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.MemberRecord;
import io.jangada.raftnode.repair.NewDirectory;
import io.jangada.raftnode.repair.Volumes;
import io.jangada.raftnode.storage.SlowDisk;
import io.jangada.raftnode.storage.WalOpener;
import io.jangada.raftnode.storage.WalWriter;
import io.jangada.wal.SlotFile;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.Wal;
import io.jangada.wal.WalIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The open log, network and loops of a host, and the groups that run on them. {@code RaftHost} describes the methods that it forwards to
 * this class. Thread-safe.
 */
public final class OpenHost {
    private static final Logger LOGGER = System.getLogger(OpenHost.class.getName());
    private static final long CLOSE_MILLIS = 5_000;
    private static final int SNAPSHOTS_RETAINED = 3;

    private final HostSettings settings;
    private final HostLoops loops;
    private final HostDisk disk;
    private final HostPeers peers;
    private final HostRepair repair;
    private final GroupRegistry groups = new GroupRegistry();
    private final HostNetwork transport;
    private final SlotFile record;
    private final NewDirectory newDirectory;
    private final LifeCycle lifeCycle;
    private final NewGroups newGroups;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new GuardedFuture<>();
    /** Whether all groups have stopped and the host closes its files. Written by the WAL loop, read by any loop. */
    private volatile boolean isClosingFiles;

    private OpenHost(HostSettings from, HostNetwork transport, EventLoop nodeLoop,
            EventLoop walLoop, Wal wal, SnapshotStore store, SlotFile record,
            NewDirectory newDirectory, boolean logIsLost) throws IOException {
        settings = from;
        this.transport = transport;
        this.record = record;
        this.newDirectory = newDirectory;
        long nonce = from.random().nextLong();
        var memberFile = new MemberFile(record, from.identity(), nonce, walLoop, nodeLoop,
                this::fail);
        Run run = memberFile.saved().run();
        loops = HostLoops.of(from, nodeLoop, walLoop, run, groups::count, this::fail);
        disk = HostDisk.open(from, loops, transport.network(), wal, store);
        peers = HostPeers.open(from, loops, transport.network(), run, groups, this::rowChanged);
        repair = HostRepair.open(from, loops, disk, peers, groups, memberFile, newDirectory, nonce,
                this::fail);
        var data = new GroupData(from.memberId(), disk.writer(), walLoop,
                disk.snapshots().directory(), peers.storedMembers(), from::sessionUse,
                repair.ledger(), repair.lossScope(), disk.bindings(), disk.histories(),
                repair.generations(), closing::get);
        lifeCycle = new LifeCycle(this, groups,
                new GroupCreation(data, peers.known(), loops.bursts()),
                new LogStart(data, memberFile, loops.bursts(), logIsLost), newDirectory,
                repair.introductions(), loops.bursts(), loops.fileTasks());
        newGroups = new NewGroups(data, memberFile, peers.formerGroups(), peers.known(),
                peers.questions(), groups.view(RunningNode::founder), nodeLoop, loops.fileWork());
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
            loops = host.loops.all();
            made.set(host);
            host.start(wal);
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

    private void start(Wal wal) throws IOException {
        lifeCycle.open(wal);
        network().start(new PeerMessageHandler(settings.clusterId(), groups, loops.node(),
                peers.known(), peers.heartbeats(), repair.introductions(), peers.questions(),
                peers.balancer(), peers.unknownGroups(), newGroups, repair.recoveries()));
        repair.introductions().start();
        new SlowDisk(disk.writer()::forcingNanos, this::diskSlow).watch(loops.ticks());
        new Watchdog(loops.node(), loops.ticks(), loops.runningClock(), disk.snapshots().watch(),
                disk.writer().stalls(), loops.apply(),
                peers.known(), repair.introductions(), groups.view(RunningNode::watched)).watch();
    }

    HostLoops loops() {
        return loops;
    }

    HostDisk disk() {
        return disk;
    }

    HostPeers peers() {
        return peers;
    }

    HostRepair repair() {
        return repair;
    }

    CompletableFuture<Void> closed() {
        return closed;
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
        return peers.versions().of(member);
    }

    public Questions questions() {
        return peers.questions();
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

    public WalWriter writer() {
        return disk.writer();
    }

    public Run run() {
        return repair.memberFile().saved().run();
    }

    public Peers knownPeers() {
        return peers.known();
    }

    /** Records the start of a group. Node loop. */
    void groupBegins() {
        if (groups.count() > 1) {
            peers.heartbeats().turnOn();
        }
        peers.unknownGroups().groupStarted();
    }

    private void rowChanged(long peer, long group) {
        RunningNode<?> node = groups.get(group);
        if (node == null || node.group().isStopped()) {
            peers.unknownGroups().rowChanged(peer, group);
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
        loops.node().execute(this::declineLeadership);
        var late = new LateProposals(groups.view(node -> node.leadership().handOver()),
                peers.questions(), loops.node(), loops.clock(), this::stopAll,
                loops.clock().nanos());
        CompletableFuture<?> _ = LeaderDrain
                .begin(loops.node(), groups.<Supplier<CompletableFuture<Boolean>>>view(
                        node -> node.leadership().handOver()::requestNow).all())
                .whenComplete((_, _) -> late.await());
        return closed;
    }

    private void declineLeadership() {
        peers.balancer().close();
        peers.known().leave();
        repair.introductions().announce();
    }

    private void stopAll() {
        peers.questions().close();
        disk.snapshots().directory().store().close();
        CompletableFuture<?> _ = CompletableFuture
                .allOf(groups.all().stream().map(RunningNode::stop)
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> loops.fileTasks().close())
                .whenComplete((_, _) -> loops.wal().execute(() -> {
                    isClosingFiles = true;
                    loops.bursts().flush();
                    closeAndLog("log", disk.writer()::close);
                    closeAndLog("member's record", record);
                    closeAndLog("record of answers", newDirectory);
                    settings.loops().background().execute(() -> {
                        closeAndLog("network", transport::close);
                        loops.apply().whenDone(() -> {
                            loops.all().forEach(EventLoop::close);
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

    public void close() {
        CompletableFuture<Void> end = closeAsync();
        if (loops.all().stream().anyMatch(EventLoop::inLoop) || loops.apply().inBackground()) {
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
