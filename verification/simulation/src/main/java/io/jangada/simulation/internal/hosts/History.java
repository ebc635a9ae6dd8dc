// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.simulation.internal.check.Invariants;
import io.jangada.simulation.internal.check.MemberView;
import io.jangada.simulation.internal.check.MessageChecks;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The checks of one sequence of commands: a generation of a group, or one side of a deliberate split brain. Its members must keep Raft's
 * {@link Invariants}, apply the same commands, and answer linearizably. A violation ends the run.
 */
public final class History {
    private static final String NO_LOSS = "no acknowledged write is lost";

    private final SimCluster cluster;
    private final long group;
    private final int generation;
    private final Invariants invariants;
    /** By member, the {@link Machine#dataId} of its last start. */
    private final Map<Long, Object> dataIds = new HashMap<>();
    private final Map<Long, Long> hashByCount = new HashMap<>();
    private Journal.Sum seen = Journal.Sum.EMPTY;

    History(SimCluster cluster, GroupConfig config, int generation) {
        this.cluster = cluster;
        this.generation = generation;
        group = config.group();
        invariants = new Invariants(cluster.bed.trace,
                new MessageChecks(config.tick().multipliedBy(config.electionTimeoutTicks()),
                        config.readOnly(), cluster.bed.time.clock(), new View()),
                List.of());
    }

    public int generation() {
        return generation;
    }

    /** The longest journal that a call has returned. */
    public Journal.Sum seen() {
        return seen;
    }

    /** Whether a member of this history has had the state {@code sum}. */
    public boolean contains(Journal.Sum sum) {
        return Objects.equals(hashByCount.get(sum.count()), sum.hash());
    }

    /** Demands that all later calls continue {@code first}, the state of a parent or a survivor. */
    public void beginsWith(Journal.Sum first) {
        returned("the first state", 0, first);
    }

    /** Checks the disk of a member that is about to start. Other data than at its last start releases the member from its promises. */
    void starts(Machine machine, GroupConfig config) {
        Object before = dataIds.put(machine.id, machine.dataId(group));
        if (machine.isFaulty() || (before != null && !before.equals(machine.dataId(group)))) {
            invariants.forgot(machine.id, false);
        }
        invariants.began(machine.id, 1);
        if (!machine.isFaulty() && !machine.isApart(group)) {
            keep(() -> machine.readLog(machine.disk(), group).ifPresentOrElse(log -> {
                // A sole founder begins its group again, and cannot notice that before a peer responds (recovery.md).
                if (log.isEmpty() && Machine.foundsAlone(config) && invariants.appliedMax() > 1) {
                    machine.setApart(group);
                } else {
                    invariants.recovered(machine.id, log);
                }
            }, () -> invariants.unreadable(machine.id)));
        }
    }

    /** Notes that the running process on {@code machine} speaks for its member again. */
    void returns(Machine machine) {
        dataIds.put(machine.id, machine.dataId(group));
        invariants.returned(machine.id);
    }

    void elected(Machine machine, long term) {
        if (cluster.machine(machine.id) == machine) {
            invariants.elected(machine.id, term);
        }
    }

    void sent(long by, Message message) {
        Machine machine = cluster.machine(by);
        if (message instanceof Message.AppendResponse) {
            machine.follows(group);
        }
        if (!machine.isApart(group)) {
            keep(() -> {
                status(by).filter(status -> Generations.of(status.term()) == generation)
                        .ifPresent(invariants::progressed);
                invariants.sent(by, message);
            });
        }
    }

    void arrived(Message message) {
        keep(() -> invariants.arrived(message));
    }

    /** Checks a state that a member on {@code machine} has before or after a command. */
    void applied(Machine machine, Journal.Sum sum) {
        if (!machine.isApart(group)) {
            keep(() -> compare("state machine safety", machine + " has", sum));
        }
    }

    /** Checks the result of {@code call}, which must count at least {@code countMin} commands. */
    void returned(String call, long countMin, Journal.Sum sum) {
        if (sum.count() < countMin) {
            throw new BrokenPromise(NO_LOSS, "in %s, %s counts %s commands, and not %s or more"
                    .formatted(this, call, sum.count(), countMin));
        }
        compare(NO_LOSS, call + " shows", sum);
        seen = sum.count() > seen.count() ? sum : seen;
    }

    /** Checks the generation of an entry that a member has acknowledged. */
    void acknowledged(EntryId id) {
        if (Generations.of(id.term()) != generation) {
            throw new BrokenPromise("a group has one history",
                    this + " acknowledges a write in generation " + Generations.of(id.term()));
        }
    }

    private void compare(String promise, String who, Journal.Sum sum) {
        if (hashByCount.computeIfAbsent(sum.count(), _ -> sum.hash()) != sum.hash()) {
            throw new BrokenPromise(promise, "in %s, %s a second history of %s commands"
                    .formatted(this, who, sum.count()));
        }
    }

    /* The host would take an exception for a failure of its own. */
    private void keep(Runnable check) {
        try {
            check.run();
        } catch (BrokenPromise broken) {
            cluster.bed.tell(this + " breaks a promise");
            cluster.bed.broke(broken);
        }
    }

    private Optional<RaftStatus> status(long member) {
        Machine machine = cluster.machine(member);
        return machine.history(group).filter(own -> own == this && !machine.isApart(group))
                .flatMap(_ -> machine.host().node(group)).map(RaftNode::status)
                .filter(status -> !status.stopped());
    }

    @Override
    public String toString() {
        return "group " + group + "/" + generation;
    }

    private final class View implements MemberView {
        @Override
        public Optional<RaftStatus> status(long member) {
            return History.this.status(member);
        }

        @Override
        public boolean hadDiskFault(long member) {
            return cluster.machine(member).isFaulty();
        }

        @Override
        public Optional<DurableLog> afterCrash(long member) {
            Machine machine = cluster.machine(member);
            return machine.isFaulty()
                    ? Optional.empty()
                    : Optional.of(machine.readLog(machine.disk().afterCrash(), group).orElseThrow(
                            () -> new BrokenPromise("what is acknowledged survives a crash",
                                    "a crash of " + machine + " would leave no readable log")));
        }
    }
}
