// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A machine of an {@link OperatedCluster}: its disk, its address, its fault, and the library's host that runs on it. */
public final class OperatedHost {
    static final int LOG_BYTES_MAX = 4 * Testbed.SEGMENT_BYTES;

    /** A fault lasts until the operator repairs it. */
    public enum State {
        SOUND, DOWN, CUT_OFF, DISK_HANGS, APPLY_BLOCKED,
        /** The host works until it restores a snapshot, which blocks its apply thread. */
        RESTORES_SLOWLY
    }

    private record Running(MemberLoops loops, RaftHost host, Map<Long, RaftNode<Long>> nodes) {}

    final long id;
    private final OperatedCluster cluster;
    /** The groups that the application has on this host, by number. */
    private final Map<Long, OperatedGroup> kept = new TreeMap<>();
    private MemoryDisk disk = MemoryDisk.withWindowsRules();
    private @Nullable Running process;
    private State state = State.DOWN;
    private OptionalLong blockedSinceNanos = OptionalLong.empty();
    private int port = 1;
    private boolean wasWiped;

    OperatedHost(long id, OperatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
    }

    State state() {
        return state;
    }

    boolean works() {
        return state == State.SOUND || state == State.RESTORES_SLOWLY;
    }

    /** For how long the simulator has seen entries wait for the blocked apply thread. Without work, the host cannot notice that fault. */
    Duration blockedFor() {
        if (state == State.APPLY_BLOCKED && blockedSinceNanos.isEmpty()
                && requireNonNull(process).nodes().values().stream().map(RaftNode::status)
                        .anyMatch(status -> status.applied() < status.commit())) {
            blockedSinceNanos = OptionalLong.of(cluster.nanos());
        }
        return Duration.ofNanos(cluster.nanos() - blockedSinceNanos.orElse(cluster.nanos()));
    }

    boolean wasWiped() {
        return wasWiped;
    }

    MemoryDisk disk() {
        return disk;
    }

    Member member() {
        return Member.of(id, "host" + id + ":" + port);
    }

    /** The member of {@code group}, if it runs here. */
    public Optional<RaftNode<Long>> node(OperatedGroup group) {
        return process == null || !group.equals(kept.get(group.number))
                ? Optional.empty()
                : Optional.ofNullable(process.nodes().get(group.number))
                        .filter(node -> !node.status().stopped());
    }

    /** For a host that runs. */
    boolean reaches(OperatedHost other) {
        return other == this || requireNonNull(process).host().network().isConnected(other.id);
    }

    /** Begins a fault of a host that runs. {@code DOWN} is a crash of the machine. */
    public void suffer(State fault) {
        Running running = requireNonNull(process);
        enter(fault);
        switch (fault) {
            case DOWN -> {
                running.loops().end();
                running.host().network().close();
                disk = disk.afterCrash();
                process = null;
            }
            case CUT_OFF -> cluster.hub.isolate(id);
            case DISK_HANGS -> running.loops().pause(running.loops().find("wal-").orElseThrow());
            case APPLY_BLOCKED ->
                running.loops().pause(running.loops().find("apply-").orElseThrow());
            case SOUND, RESTORES_SLOWLY -> {
            }
        }
    }

    /** Closes a sound host in order. */
    void close() {
        cluster.result(requireNonNull(process).host().closeAsync(), "the close of host " + id);
        suffer(State.DOWN);
    }

    /** For a host that is down. */
    void moveToNewAddress() {
        port++;
    }

    /** For a host that is down. */
    void wipe() {
        disk = MemoryDisk.withWindowsRules();
        wasWiped = true;
    }

    /** Ends the fault, and brings the groups to the wanted state. */
    public void repair() throws IOException {
        enter(State.SOUND);
        cluster.reconnect();
        if (process == null) {
            MemberLoops loops = new MemberLoops(cluster.time, Long.toString(id), 1);
            process = new Running(loops, cluster.builder(id).disk(disk).loops(loops)
                    .logDiskBytesMax(LOG_BYTES_MAX)
                    .wal(new WalConfig(Testbed.SEGMENT_BYTES, 2 * Testbed.COMMAND_BYTES_MAX,
                            Testbed.SEGMENT_BYTES / 2))
                    .open(), new TreeMap<>());
        }
        process.loops().wake();
        cluster.time.runFor(Duration.ofMillis(1)); // The loops work off their tasks before the next blocking call.
        reconcile();
    }

    private void enter(State next) {
        cluster.tell("host " + id + " is " + next);
        state = next;
        blockedSinceNanos = OptionalLong.empty();
    }

    /** Stops, destroys, creates and starts groups, as the operator wants. These calls block, so a host with a fault makes them later. */
    public void reconcile() throws IOException {
        if (state != State.SOUND) {
            return;
        }
        Running running = requireNonNull(process);
        for (OperatedGroup group : List.copyOf(kept.values())) {
            boolean isWanted = cluster.groups().contains(group) && group.hosts.contains(id);
            if ((!isWanted || group.stopped.contains(id))
                    && running.nodes().remove(group.number) != null) {
                cluster.result(running.host().stop(group.number), "the stop of " + group);
            }
            if (!isWanted) {
                running.host().destroy(group.number);
                kept.remove(group.number);
            }
        }
        for (OperatedGroup group : cluster.groups()) {
            if (group.hosts.contains(id) && !group.stopped.contains(id)
                    && !running.nodes().containsKey(group.number)) {
                start(running, group);
            }
        }
    }

    private void start(Running running, OperatedGroup group) throws IOException {
        boolean founds = group.uncreated.remove(id);
        // An application whose members have never changed keeps its first configuration, also after it has lost its disk.
        GroupStart how = founds || (group.membership().index() == 0 && group.founders.contains(id))
                ? GroupStart.NEW
                : GroupStart.JOIN;
        GroupConfig config = GroupConfig
                .builder(group.number, how,
                        cluster.members(group,
                                how == GroupStart.NEW ? group.founders : group.hosts))
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(Testbed.COMMAND_BYTES_MAX))
                .build();
        if (kept.put(group.number, group) == null) {
            if (founds) {
                running.host().declareNew(group.number);
            }
            running.host().create(config, group.generation);
        }
        RaftNode<Long> node = running.host().start(config, new MemoryStateMachine<>(new Count()));
        running.nodes().put(group.number, node);
        node.leaderPriorities(group.priorities);
        node.addObserver(new RaftObserver() {
            @Override
            public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
                change.ifPresent(_ -> group.applied(node.status().applied(), confState));
            }

            @Override
            public void stopped(Optional<Throwable> failure) {
                // A founder may start only after the group has removed it, or after its next generation has begun.
                failure.filter(cause -> !(cause instanceof AlreadyBegunException
                        && (group.membership().lacks(id) || !cluster.groups().contains(group))))
                        .ifPresent(cause -> cluster.broke(new IllegalStateException(
                                group + " has failed on host " + id + ": " + cause, cause)));
            }
        });
    }

    /** Counts the writes of a group. */
    private final class Count implements MemoryState<Long> {
        private long count;

        @Override
        public Long apply(Bytes command) {
            return ++count;
        }

        @Override
        public Bytes save() {
            return Bytes.utf8(Long.toString(count));
        }

        @Override
        public void load(Bytes saved) {
            count = Long.parseLong(saved.toUtf8());
            if (state == State.RESTORES_SLOWLY) {
                suffer(State.APPLY_BLOCKED);
            }
        }
    }
}
