// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.network.SnapshotOffer;
import io.jangada.network.SnapshotSink;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Message;
import io.jangada.raft.storage.SlabPool;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.gossip.PeerRecovery;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.host.Instruments;
import io.jangada.raftnode.host.LogMemory;
import io.jangada.raftnode.host.SlowDisk;
import io.jangada.raftnode.host.SnapshotSlots;
import io.jangada.raftnode.host.Turns;
import io.jangada.raftnode.host.WalOpener;
import io.jangada.raftnode.host.WalWriter;
import io.jangada.raftnode.leadership.Departure;
import io.jangada.raftnode.liveness.Liveness;
import io.jangada.raftnode.loops.ApplyPool;
import io.jangada.raftnode.loops.FileWork;
import io.jangada.raftnode.loops.GuardedFuture;
import io.jangada.raftnode.loops.LogBursts;
import io.jangada.raftnode.membership.AddressFile;
import io.jangada.raftnode.membership.HostPeers;
import io.jangada.raftnode.messages.Questions;
import io.jangada.raftnode.messages.UnknownGroups;
import io.jangada.raftnode.placement.Placement;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.recovery.MemberFile;
import io.jangada.raftnode.recovery.MemberRecord;
import io.jangada.wal.SlotFile;
import io.jangada.wal.SnapshotStore;
import io.jangada.wal.Wal;
import io.jangada.wal.WalIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The open log, network and loops of a host, and the groups that run on them. {@link RaftHost} describes the methods that it forwards to
 * this class. Thread-safe.
 */
final class OpenHost {
    /** The memory that the host keeps from compacted logs, to reuse it for growing ones. */
    private static final long SLAB_BYTES_MAX = Math.min(64 << 20,
            Runtime.getRuntime().maxMemory() / 16);

    /** The memory for the logs of all groups. */
    private static final long LOGS_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    private static final Logger LOGGER = System.getLogger(RaftHost.class.getName());
    private static final long CLOSE_MILLIS = 5_000;
    private static final int SNAPSHOTS_RETAINED = 3;

    private final HostParts parts;
    private final EventLoop walLoop;
    private final HostNetwork transport;
    private final SlotFile record;
    private final Introductions introductions;
    private final Liveness liveness;
    private final Questions questions;
    private final LifeCycle lifeCycle;
    private final LogBursts bursts;
    private final Placement placement;
    private final Map<Long, RunningNode<?>> groups = new ConcurrentHashMap<>();
    private final UnknownGroups unknownGroups;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new GuardedFuture<>();
    /** Whether all groups have stopped and the host closes its files. Written by the WAL loop, read by any loop. */
    private volatile boolean isClosingFiles;

    private OpenHost(RaftHostBuilder from, HostNetwork transport, EventLoop nodeLoop,
            EventLoop walLoop, Wal wal, SnapshotStore snapshots, SlotFile record)
            throws IOException {
        this.transport = transport;
        this.walLoop = walLoop;
        this.record = record;
        MemberFile member = new MemberFile(record,
                new WalIdentity(from.clusterId(), from.memberId()),
                from.random().nextLong(), walLoop, nodeLoop, this::fail);
        bursts = new LogBursts(from.memberId(), nodeLoop);
        unknownGroups = new UnknownGroups(from.memberId(), from.loops().clock(), bursts);
        Instruments instruments = new Instruments(from.metrics(), from.loops().clock(),
                from.tracing(), bursts);
        FileWork fileWork = new FileWork(from.loops().background());
        parts = new HostParts(from.clusterId(), from.memberId(), nodeLoop,
                new ApplyPool(from.loops(), from.memberId(), from.applyThreads(), groups::size,
                        this::fail),
                from.disk(), new WalWriter(wal, walLoop, instruments, from.logDiskBytesMax()),
                new Turns(nodeLoop, fileWork, transport.network()::isCongested,
                        from.applyThreads()),
                snapshots,
                new SnapshotSlots(nodeLoop, from.loops().clock()), transport.network(),
                new HostPeers(transport.network(), from.memberId(), from.disk(),
                        peersDirectory(from)),
                from.loops(), fileWork, instruments, from.random(),
                member,
                new SlabPool(SLAB_BYTES_MAX), new LogMemory(LOGS_BYTES_MAX, groups::size));
        questions = new Questions(transport.network(), nodeLoop, from.loops().clock(),
                member.saved().run().nonce());
        introductions = new Introductions(parts, member, from.version(), this::fail);
        placement = new Placement(parts, from.balancesLeaders(), closing::get);
        liveness = new Liveness(parts, member.saved().run().nonce(), unknownGroups);
        lifeCycle = new LifeCycle(parts, walLoop, introductions, liveness, placement, groups,
                closing::get,
                new LifeCycle.Setting(from.wal().recordBytesMax(),
                        wal.isNew() && member.saved().run().number() > 1,
                        transport.own() != null, this::boundAddresses));
    }

    /** Opens the log, then the network. If a step fails, closes everything that it has opened. */
    static OpenHost open(RaftHostBuilder from) throws IOException {
        WalIdentity identity = new WalIdentity(from.clusterId(), from.memberId());
        Wal wal = new WalOpener(from.disk(), from.walDirectory(), from.wal(), identity,
                from.loops().background()).open(from.damagedLog(), peersDirectory(from));
        HostNetwork transport = null;
        SlotFile record = null;
        List<EventLoop> loops = List.of();
        boolean opened = false;
        try {
            SnapshotStore snapshots = SnapshotStore.open(from.disk(), from.snapshotDirectory(),
                    identity, SNAPSHOTS_RETAINED);
            record = SlotFile.open(from.disk(), from.walDirectory().resolve(MemberRecord.FILE),
                    MemberRecord.VERSION, MemberRecord.SLOT_BYTES);
            transport = HostNetwork.of(from);
            String id = Long.toHexString(from.memberId());
            AtomicReference<OpenHost> made = new AtomicReference<>();
            EventLoop nodeLoop = from.loops().loop("raft-node-" + id,
                    cause -> made.get().fail(cause));
            EventLoop walLoop = from.loops().loop("wal-" + id, cause -> made.get().fail(cause));
            loops = List.of(walLoop, nodeLoop);
            OpenHost host = new OpenHost(from, transport, nodeLoop, walLoop, wal, snapshots,
                    record);
            loops = host.loops();
            made.set(host);
            host.lifeCycle.open(wal);
            transport.network().start(host.new Incoming());
            host.introductions.start();
            new SlowDisk(host.parts.writer()::forcingNanos, host::diskSlow).watch(nodeLoop);
            opened = true;
            return host;
        } finally {
            if (!opened) {
                loops.forEach(EventLoop::close);
                closeAndLog("log", wal);
                if (record != null) {
                    closeAndLog("member's record", record);
                }
                if (transport != null) {
                    closeAndLog("network", transport::close);
                }
            }
        }
    }

    private static Path peersDirectory(RaftHostBuilder from) {
        return AddressFile.directoryBeside(from.snapshotDirectory());
    }

    LifeCycle lifeCycle() {
        return lifeCycle;
    }

    /** The refusal of a call to a closed host. */
    static IllegalStateException closed(long memberId) {
        return new IllegalStateException(
                "the host of member " + Long.toHexString(memberId) + " is closed");
    }

    int lowestVersion(long group) {
        RunningNode<?> node = groups.get(group);
        if (node == null) {
            throw new IllegalArgumentException("group " + group + " is not started");
        }
        return introductions.versions().lowest(node.votingGroup().parts());
    }

    int version(long member) {
        return introductions.versions().of(member);
    }

    CompletableFuture<AskResult> ask(long member, Bytes question, Duration patience) {
        return questions.ask(member, question, patience);
    }

    void answerWith(Answerer answerer) {
        questions.answerWith(answerer);
    }

    Network network() {
        return parts.network();
    }

    List<HostPort> boundAddresses() {
        return network() instanceof TcpNetwork tcp ? tcp.boundAddresses() : List.of();
    }

    long forces() {
        return parts.writer().forces();
    }

    HostStatus status() {
        return new HostStatus(groups.values());
    }

    private void diskSlow(long forceNanos) {
        groups.values().forEach(group -> group.diskSlow(forceNanos));
    }

    /** Stops all groups after an unexpected failure. The data stays. */
    private void fail(Throwable cause) {
        if (isClosingFiles) { // A late task finds its file closed.
            return;
        }
        LOGGER.log(Level.ERROR, "a loop failed, the member stops", cause);
        groups.values().forEach(group -> group.fail(cause));
    }

    CompletableFuture<Void> closeAsync() {
        if (!closing.compareAndSet(false, true)) {
            return closed;
        }
        List<Supplier<CompletableFuture<Void>>> handOvers = new ArrayList<>();
        groups.values().forEach(group -> handOvers.add(group::handOver));
        CompletableFuture<?> unusedEnd = Departure.begin(parts.nodeLoop(), handOvers)
                .whenComplete((ignored, failure) -> stopAll());
        return closed;
    }

    private void stopAll() {
        questions.close();
        parts.snapshots().close();
        List<CompletableFuture<?>> stopped = new ArrayList<>();
        groups.values().forEach(group -> stopped.add(group.stop()));
        CompletableFuture<?> unusedEnd = all(stopped)
                .thenCompose(ignored -> parts.fileWork().close())
                .whenComplete((ignored, failure) -> walLoop.execute(() -> {
                    isClosingFiles = true;
                    bursts.flush();
                    closeAndLog("log", parts.writer()::close);
                    closeAndLog("member's record", record);
                    parts.loops().background().execute(() -> {
                        closeAndLog("network", transport::close);
                        parts.applyPool().whenDone(() -> {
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
            LOGGER.log(Level.WARNING, what + " not closed", e);
        }
    }

    private void endLoops() {
        loops().forEach(EventLoop::close);
    }

    private List<EventLoop> loops() {
        return Stream
                .concat(Stream.of(walLoop, parts.nodeLoop()), parts.applyPool().threads().stream())
                .toList();
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    void close() {
        CompletableFuture<Void> end = closeAsync();
        if (loops().stream().anyMatch(EventLoop::inLoop) || parts.applyPool().inBackground()) {
            return;
        }
        try {
            end.get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOGGER.log(Level.WARNING, "not closed in order", e);
        }
    }

    /** Passes the network's events and Raft's messages to their groups, and all other messages to the {@link PeerMessageHandler}. */
    private final class Incoming implements NetworkListener {
        private final PeerMessageHandler handler = new PeerMessageHandler(introductions, liveness,
                questions,
                placement,
                groups);
        private final PeerRecovery recovery = introductions.recovery();
        private final RemovalNotices removals = new RemovalNotices(parts, groups);

        @Override
        public boolean receive(long group, Message sent) {
            RunningNode<?> node = groups.get(group);
            if (node == null) {
                unknownGroups.heard(group, sent.from());
                return false;
            }
            Message message = node.votingGroup().parts().fence().incoming(sent);
            return message != null && (!recovery.admits(node.votingGroup(), message)
                    || node.inbox().receive(message));
        }

        @Override
        public void unreachable(long group, long peer) {
            RunningNode<?> node = groups.get(group);
            if (node != null) {
                node.inbox().unreachable(peer);
            }
        }

        @Override
        public void dropped(long group, Message message) {
            RunningNode<?> node = groups.get(group);
            if (node != null) {
                node.inbox().notSent(message);
            }
        }

        @Override
        public void connected(long peer) {
            introductions.introduce(peer);
        }

        @Override
        public void gone(long peer) {
            liveness.gone(peer);
            groups.values().forEach(node -> node.inbox().gone(peer));
        }

        @Override
        public Optional<Bytes> roster(long group) {
            RunningNode<?> node = groups.get(group);
            return node == null
                    ? Optional.empty()
                    : Optional.of(new Roster(parts.clusterId(), node.roster()).encode())
                            .filter(roster -> roster.size() <= Network.NOTE_BYTES_MAX);
        }

        @Override
        public void removedBy(long peer) {
            removals.refusedBy(peer);
        }

        @Override
        public void note(long from, Bytes note, Consumer<Bytes> reply) {
            removals.heard(from);
            PeerMessage.decode(note).ifPresent(
                    message -> handler.handle(from, message,
                            answer -> reply.accept(answer.encode())));
        }

        @Override
        public Optional<SnapshotSink> openSnapshot(long group, long from, SnapshotOffer offer)
                throws IOException {
            RunningNode<?> node = groups.get(group);
            return node == null ? Optional.empty() : node.inbox().openSnapshot(from, offer);
        }
    }
}
