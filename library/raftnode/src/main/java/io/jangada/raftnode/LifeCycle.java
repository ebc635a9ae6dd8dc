// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.network.HostPort;
import io.jangada.network.PeerAddress;
import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.HardState;
import io.jangada.raft.model.Snapshot;
import io.jangada.raftnode.gossip.Introductions;
import io.jangada.raftnode.group.ConfigChecks;
import io.jangada.raftnode.host.HostParts;
import io.jangada.raftnode.liveness.Liveness;
import io.jangada.raftnode.placement.Placement;
import io.jangada.raftnode.snapshots.Snapshots;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Starts and discards the groups of a host. {@link RaftHost} describes the methods that it forwards to this class. Thread-safe. */
final class LifeCycle {
    private final HostParts parts;
    private final EventLoop walLoop;
    private final Introductions introductions;
    private final Placement placement;
    private final Liveness liveness;
    private final Map<Long, RunningNode<?>> groups;
    private final BooleanSupplier closing;
    private final Setting setting;
    /** The groups of which the log has records, and that were not started since. */
    private final Set<Long> found = ConcurrentHashMap.newKeySet();
    /** The groups that were started, successfully or not, and not discarded since. */
    private final Set<Long> begun = ConcurrentHashMap.newKeySet();
    /** The groups that were discarded, and not started since. */
    private final Set<Long> discarded = ConcurrentHashMap.newKeySet();

    /**
     * The facts about the host against which a start checks its group.
     *
     * @param logIsLost whether the member has run before, and its log is new
     * @param ownsNetwork whether the host has made its network, and listens at {@code bound}
     */
    record Setting(int recordBytesMax, boolean logIsLost, boolean ownsNetwork,
            Supplier<List<HostPort>> bound) {}

    /** Only this class changes {@code groups}, the host's started groups. */
    LifeCycle(HostParts parts, EventLoop walLoop, Introductions introductions, Liveness liveness,
            Placement placement,
            Map<Long, RunningNode<?>> groups, BooleanSupplier closing, Setting setting) {
        this.parts = parts;
        this.walLoop = walLoop;
        this.introductions = introductions;
        this.placement = placement;
        this.liveness = liveness;
        this.groups = groups;
        this.closing = closing;
        this.setting = setting;
    }

    /** Finds the stored groups. Called once, before the network starts. */
    void open(Wal wal) throws IOException {
        for (StoredGroup group : wal.groups()) {
            found.add(group.group());
            if (group.lastIndex() > 0) { // Otherwise it was discarded, or has never heard of its members.
                parts.peers().expect(group.group());
            }
        }
    }

    /** Handles a peer's refusal to connect, which says that this member was removed. */
    void refusedBy(long peer) {
        /*
         * The peer's refusal applies to the groups that have the peer. If this host has only one group, it always applies: the peer
         * may have joined after this member's removal.
         */
        groups.values().stream().filter(
                node -> begun.size() + discarded.size() == 1
                        || node.votingGroup().parts().members().contains(peer))
                .forEach(node -> node.removedBy(peer));
    }

    <R> RunningNode<R> start(GroupConfig config, StateMachine<R> machine) throws IOException {
        checkOpen();
        ConfigChecks.check(config, parts, setting.recordBytesMax());
        if (!begun.add(config.group())) {
            throw new IllegalArgumentException("group " + config.group()
                    + " was started here before; if it has stopped, or its start has failed, it"
                    + " starts again once the host is opened anew, or is discarded, where other"
                    + " members have all of it");
        }
        lookForLoss(config);
        if (setting.ownsNetwork()) {
            ConfigChecks.compareAddresses(config, parts.memberId(), setting.bound().get());
        }
        for (Member member : config.members()) {
            if (member.id() != parts.memberId() && !member.addresses().isEmpty()) {
                parts.network().addPeer(new PeerAddress(member.id(), member.addresses()));
            }
        }
        found.remove(config.group());
        RunningNode<R> node = RunningNode.start(config, machine, parts,
                (resets, mark, hardState) -> writeNow(config.group(), resets, mark, hardState),
                introductions, liveness);
        placement.add(node.seat());
        groups.put(config.group(), node);
        if (closing.getAsBoolean()) { // The closing thread may have missed this group.
            CompletableFuture<?> unusedEnd = node.stop();
        }
        checkOpen();
        return node;
    }

    <R> RunningNode<R> startFrom(Path export, GroupConfig config, StateMachine<R> machine)
            throws IOException {
        requireNonNull(export, "export");
        requireNonNull(config, "config");
        requireNonNull(machine, "machine");
        checkOpen();
        ConfigChecks.check(config, parts, setting.recordBytesMax());
        long group = config.group();
        if (found.contains(group) || !begun.add(group)) {
            throw new IllegalArgumentException("group " + group + " has begun on this host: call"
                    + " start to continue it, or use an empty directory");
        }
        try {
            SnapshotMark first = new NewGroup(config, machine, parts).firstSnapshot(export);
            HardState hardState = new HardState(first.id().term(), 0, first.index());
            writeNow(group, false, first, hardState);
            found.add(group);
        } finally {
            begun.remove(group);
        }
        return start(config, machine);
    }

    void discard(long group) throws IOException {
        checkOpen();
        RunningNode<?> node = groups.get(group);
        if (node != null && !node.hasEnded()) {
            throw new IllegalArgumentException("group " + group + " runs: stop it first");
        }
        begun.add(group);
        found.remove(group);
        groups.remove(group);
        introductions.removeGroup(group);
        parts.peers().discarded(group);
        onWalLoop(group, () -> parts.writer().discard(group));
        Snapshots.deleteAll(parts, group);
        found.add(group);
        discarded.add(group);
        begun.remove(group);
    }

    private void checkOpen() {
        if (closing.getAsBoolean()) {
            throw OpenHost.closed(parts.memberId());
        }
    }

    /*
     * Records a loss if the directory was used before and its log is gone: deleted, or damaged and set aside. Without that record, the
     * next start would find the new, empty log and take the group for a new one.
     */
    private void lookForLoss(GroupConfig config) throws IOException {
        boolean isDiscarded = discarded.remove(config.group());
        if (setting.logIsLost() || isDiscarded) {
            parts.losses().add(config.group());
        }
        boolean isGone = parts.losses().has(config.group())
                && (isDiscarded || !found.contains(config.group()));
        if (isGone && config.members().size() == 1 && !parts.peers().hadOthers(config.group())) {
            walLoop.executeAndWait(() -> {}); // Waits until the record of the loss is durable.
            throw new IOException("member " + Long.toHexString(parts.memberId())
                    + " has run before, but its log is gone, and group " + config.group()
                    + " has no other member to repair it: restore the member's directories, or"
                    + " begin with empty ones");
        }
    }

    private void writeNow(long group, boolean resets, SnapshotMark mark, HardState hardState)
            throws IOException {
        StorageAppend append = new StorageAppend(hardState, List.of(), Snapshot.EMPTY, List.of(),
                null);
        onWalLoop(group, () -> {
            parts.writer().writeNow(group, resets, mark, append);
            return true;
        });
    }

    private <T> T onWalLoop(long group, Callable<T> change) throws IOException {
        FutureTask<T> writing = new FutureTask<>(change);
        walLoop.executeAndWait(writing);
        if (!writing.isDone()) {
            checkOpen();
            throw new InterruptedIOException("interrupted while group " + group + " was written");
        }
        if (writing.state() == Future.State.FAILED) {
            switch (writing.exceptionNow()) {
                case IOException failed -> throw failed;
                case RuntimeException failed -> throw failed;
                case Throwable failed -> throw new IllegalStateException(failed);
            }
        }
        return writing.resultNow();
    }
}
