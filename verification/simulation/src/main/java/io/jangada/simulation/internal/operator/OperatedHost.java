// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** A host of an {@link OperatedCluster}: its fault, and the application that starts its groups. */
public final class OperatedHost {
    static final int LOG_BYTES_MAX = 4 * SimCluster.SEGMENT_BYTES;

    /** A fault lasts until the operator repairs it. */
    public enum State {
        SOUND, DOWN, CUT_OFF, DISK_HANGS, APPLY_BLOCKED,
        /** The host works until it restores a snapshot, which blocks its apply thread. */
        RESTORES_SLOWLY
    }

    final long id;
    final Machine machine;
    private final OperatedCluster cluster;
    /** The groups that the application has on this host, by number. */
    private final Map<Long, OperatedGroup> kept = new TreeMap<>();
    private State state = State.DOWN;
    private OptionalLong blockedSinceNanos = OptionalLong.empty();
    private boolean wasWiped;

    OperatedHost(long id, OperatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        machine = cluster.sim.machine(id);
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
                && kept.values().stream().flatMap(group -> node(group).stream())
                        .map(RaftNode::status)
                        .anyMatch(status -> status.applied() < status.commit())) {
            blockedSinceNanos = OptionalLong.of(cluster.bed.nanos());
        }
        return Duration
                .ofNanos(cluster.bed.nanos() - blockedSinceNanos.orElse(cluster.bed.nanos()));
    }

    boolean wasWiped() {
        return wasWiped;
    }

    Member member() {
        return cluster.sim.links.member(id);
    }

    /** The member of {@code group}, if it runs here. */
    public Optional<RaftNode<Journal.Sum>> node(OperatedGroup group) {
        return machine.member(group).map(SimMember::node);
    }

    /** For a host that runs. */
    boolean reaches(OperatedHost other) {
        return other == this || machine.host().network().isConnected(other.id);
    }

    /** Begins a fault of a host that runs. {@code DOWN} is a crash of the machine. */
    public void suffer(State fault) {
        enter(fault);
        switch (fault) {
            case DOWN -> machine.crash();
            case CUT_OFF -> cluster.sim.links.isolate(id);
            case DISK_HANGS -> machine.blockDisk();
            case APPLY_BLOCKED -> machine.blockApplyThread();
            case SOUND, RESTORES_SLOWLY -> {
            }
        }
    }

    /** Closes a sound host in order. */
    void close() {
        machine.close();
        enter(State.DOWN);
    }

    void wipe() {
        machine.wipe();
        enter(State.DOWN);
        wasWiped = true;
    }

    /** Ends the fault, and brings the groups to the wanted state. */
    public void repair() throws IOException {
        enter(State.SOUND);
        cluster.sim.links.reconnect(id);
        if (!machine.isUp()) {
            machine.open(builder -> builder.balanceLeaders(cluster.balances)
                    .logDiskBytesMax(LOG_BYTES_MAX));
        }
        machine.resume();
        reconcile();
    }

    private void enter(State next) {
        cluster.bed.tell("host " + id + " is " + next);
        state = next;
        blockedSinceNanos = OptionalLong.empty();
    }

    /** Stops, destroys, creates and starts groups, as the operator wants. These calls block, so a host with a fault makes them later. */
    public void reconcile() throws IOException {
        if (state != State.SOUND) {
            return;
        }
        for (OperatedGroup group : List.copyOf(kept.values())) {
            if (!cluster.groups().contains(group) || !group.hosts.contains(id)) {
                machine.destroy(group);
                kept.remove(group.number);
            } else if (group.stopped.contains(id) && machine.started(group).isPresent()) {
                machine.stop(group);
            }
        }
        for (OperatedGroup group : cluster.groups()) {
            if (group.hosts.contains(id) && !group.stopped.contains(id)
                    && machine.started(group).isEmpty()) {
                start(group);
            }
        }
    }

    private void start(OperatedGroup group) throws IOException {
        boolean founds = group.uncreated.remove(id);
        // An application whose members have never changed keeps its first configuration, also after it has lost its disk.
        GroupStart how = founds || (group.membership().index() == 0 && group.founders.contains(id))
                ? GroupStart.NEW
                : GroupStart.JOIN;
        GroupConfig config = group.configOf(how,
                (how == GroupStart.NEW ? group.founders : group.hosts).stream()
                        .map(host -> group.mistyped.getOrDefault(host, cluster.host(host).member()))
                        .toList());
        if (kept.put(group.number, group) == null) {
            if (founds) {
                machine.host().declareNew(group.number);
            }
            machine.host().create(config, group.history().generation());
        }
        RaftNode<Journal.Sum> node = machine.start(group, config).node();
        node.leaderPriorities(group.priorities);
        node.addObserver(new RaftObserver() {
            @Override
            public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
                change.ifPresent(_ -> group.applied(node.status().applied(), confState));
            }

            @Override
            public void restored(AppliedState at) {
                if (state == State.RESTORES_SLOWLY) {
                    suffer(State.APPLY_BLOCKED);
                }
            }

            @Override
            public void stopped(Optional<Throwable> failure) {
                // A founder may start only after the group has removed it, or after its next generation has begun.
                failure.filter(cause -> !(cause instanceof AlreadyBegunException
                        && (group.membership().lacks(id) || !cluster.groups().contains(group))))
                        .ifPresent(cause -> cluster.bed.broke(new IllegalStateException(
                                group + " has failed on host " + id + ": " + cause, cause)));
            }
        });
    }
}
