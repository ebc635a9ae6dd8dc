// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raft.RoleName;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.server.internal.apply.ApplyResult;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.check.CounterHistory;
import io.jangada.simulation.internal.check.Invariants;
import io.jangada.simulation.internal.check.Laggards;
import io.jangada.simulation.internal.check.MemberView;
import io.jangada.simulation.internal.check.MessageChecks;
import io.jangada.simulation.internal.check.SteadyLeader;
import io.jangada.simulation.internal.check.WatchedMachine;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Counter;
import io.jangada.simulation.internal.kit.DurableLog;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.seed.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One of many groups on the simulated hosts. It has its own {@link Invariants}, and outlives the processes of its members. It watches them
 * only through their messages, state machines and published status, because any other call would wake a sleeping group.
 */
public final class Shard implements MemberView {
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /** The group on one host, from its start to its stop. */
    public record Running(ServerProcess process, RaftNode<ApplyResult> node, Counter counter) {
        public long id() {
            return process.id();
        }
    }

    private final World world;
    private final long group;
    private final Placement placement;
    private final SteadyLeader steadyLeader;
    private final Invariants invariants;
    private final CounterHistory history = new CounterHistory();
    private final Map<Long, Running> running = new TreeMap<>();
    /** For each member that lost data, the index that it must apply to recover. */
    private final Map<Long, Long> recovering = new TreeMap<>();
    /** The {@link LateFounders} on which the group has stopped by itself. Their processes go on. */
    private final Set<Long> turnedAway = new HashSet<>();

    Shard(World world, long group, Placement placement) {
        this.world = world;
        this.group = group;
        this.placement = placement;
        Scenario scenario = world.scenario();
        Clock clock = world.loops().clock();
        steadyLeader = new SteadyLeader(scenario, clock);
        invariants = new Invariants(world.trace(), new MessageChecks(scenario, clock, this),
                List.of(new Laggards(scenario, clock, this), steadyLeader));
        invariants.reportTo(world.invariants(), toString());
        invariants.tellFirsts((command, _) -> history.applied(command.data()));
    }

    /** Checks the log on {@code seat} before its process starts. */
    void checkDisk(Seat seat) {
        MemberFiles.durable(world.scenario(), seat.id(), seat.disk().copy(), group)
                .ifPresentOrElse(found -> invariants.recovered(seat.id(), found),
                        () -> invariants.unreadable(seat.id()));
    }

    /** Stops, destroys or starts the group in {@code process}, as the placement demands. */
    void reconcile(ServerProcess process) throws IOException {
        long id = process.id();
        Running member = running.get(id);
        if (member != null) {
            if (!placement.shouldRun(id)
                    && (turnedAway.remove(id) || !member.node().status().stopped())) {
                stop(member);
            }
            return;
        }
        if (placement.shouldDestroy(id)) {
            process.host().destroy(group);
            placement.destroyed(id);
            invariants.forgot(id, false);
            world.seat(id).dropCopies(); // The operator would not know that a copy brings the group back.
        }
        if (placement.shouldRun(id)) {
            start(process);
        }
    }

    private void stop(Running member) {
        world.trace().tell(this + ": member " + member.id() + " stops");
        CompletableFuture<?> _ = member.process().host().stop(group)
                .thenRun(() -> running.remove(member.id(), member));
    }

    private void start(ServerProcess process) throws IOException {
        long id = process.id();
        if (placement.start() == GroupStart.NEW && !placement.hasData(id)) {
            process.host().declareNew(group);
        }
        if (placement.generation() > 0) {
            process.host().create(config(), placement.generation());
        }
        invariants.began(id, world.seat(id).rate());
        Counter counter = new Counter();
        RaftNode<ApplyResult> node = process.host().start(config(), new WatchedMachine(id,
                new MemoryStateMachine<>(counter), invariants, WatchedMachine.Habits.NONE));
        running.put(id, new Running(process, node, counter));
        node.addObserver(new Observer(process));
        node.leaderPriorities(world.shards().priorities(group));
        placement.started(id);
    }

    private GroupConfig config() {
        List<Member> members = placement.hosts().stream().map(id -> new Member(id, List.of()))
                .toList();
        Scenario.Options options = world.scenario().options();
        // A shard gets few writes, and should still take snapshots and send them.
        return SeedTuning
                .withOptions(GroupConfig.builder(group, placement.start(), members),
                        world.scenario())
                .snapshotCount(1 + options.snapshotCount() / 10)
                .catchUpEntries(options.catchUpEntries() < Seeds.LONG_LOG_ENTRIES
                        ? options.catchUpEntries() / 10
                        : options.catchUpEntries())
                .proposalTimeout(CALL_TIMEOUT).build();
    }

    /** Records that the group no longer runs on {@code host}. */
    void ended(long host) {
        look();
        running.remove(host);
        turnedAway.remove(host);
    }

    /** Records that the disk of {@code host} lost data. */
    void lost(long host, boolean byDamage) {
        recovering.put(host, Math.max(1, invariants.appliedMax()));
        invariants.forgot(host, byDamage);
    }

    /** Checks the status of each member. */
    void look() {
        for (Running member : running.values()) {
            invariants.look(member.id());
            RaftStatus status = member.node().status();
            if (status.isLeader()) {
                steadyLeader.leads(status.term()); // A sleeping leader sends nothing that shows it.
            }
            Long lostAt = recovering.get(member.id());
            if (lostAt != null && Witnesses.hasRecovered(member.node(), lostAt)) {
                recovering.remove(member.id());
            }
        }
    }

    boolean isRecovering(long host) {
        return recovering.containsKey(host);
    }

    public boolean mayLoseADisk() {
        return placement.isSteady() && recovering.isEmpty()
                && leader().map(leader -> leader.node().status().confState())
                        .filter(conf -> conf.voters().size() >= 3 && !conf.isJoint()).isPresent();
    }

    /** Whether all members run, are voters, know the same leader, and have applied its whole log. */
    public boolean isSettled() {
        RaftStatus leads = leader().map(leader -> leader.node().status()).orElse(null);
        Set<Long> hosts = Set.copyOf(placement.hosts());
        return leads != null && placement.isSteady() && running.keySet().equals(hosts)
                && !leads.confState().isJoint()
                && hosts.equals(Set.copyOf(leads.confState().voters()))
                && leads.applied() >= invariants.appliedMax()
                && running.values().stream().map(member -> member.node().status())
                        .allMatch(status -> status.votes() && !status.stopped()
                                && status.term() == leads.term()
                                && status.leader() == leads.memberId()
                                && status.last().equals(leads.last())
                                && status.applied() == leads.last().index());
    }

    /** The member that leads in the highest term. */
    public Optional<Running> leader() {
        return running.values().stream()
                .filter(member -> member.node().status().isLeader()
                        && !member.node().status().stopped())
                .max(Comparator.comparingLong(member -> member.node().status().term()));
    }

    public List<Running> running() {
        return List.copyOf(running.values());
    }

    public Placement placement() {
        return placement;
    }

    public long group() {
        return group;
    }

    public Invariants invariants() {
        return invariants;
    }

    public CounterHistory history() {
        return history;
    }

    /** Adds the status of each member to the trace, and returns a violation for the caller to throw. */
    public BrokenPromise broken(String promise, String how) {
        running.values()
                .forEach(member -> world.trace().tell(this + ": " + member.node().status()));
        return invariants.broken(promise, this + " " + how);
    }

    @Override
    public Optional<RaftStatus> status(long member) {
        return Optional.ofNullable(running.get(member)).map(one -> one.node().status());
    }

    @Override
    public boolean hadDiskFault(long member) {
        return world.hadDiskFault(member);
    }

    @Override
    public Optional<DurableLog> afterCrash(long member) {
        return isRecovering(member) ? Optional.empty() : world.afterCrash(member, group);
    }

    @Override
    public String toString() {
        return "shard " + group;
    }

    /** Traces the elections, and treats an unexplained failure of the group as one of its process. */
    private final class Observer implements RaftObserver {
        private final ServerProcess process;

        Observer(ServerProcess process) {
            this.process = process;
        }

        @Override
        public void roleChanged(RoleName role, long term) {
            if (role == RoleName.LEADER) {
                world.trace()
                        .tell(Shard.this + ": member " + process.id() + " leads in term " + term);
            }
        }

        @Override
        public void removedBy(long peer) {
            if (placement.start() == GroupStart.NEW) { // No member has moved.
                throw broken("a removal hits only its group",
                        "is removed on member " + process.id() + " by member " + peer);
            }
        }

        @Override
        public void restored(AppliedState at) {
            world.marks().see(RarePoints.Point.SHARD_INSTALLS_A_SNAPSHOT);
        }

        @Override
        public void stopped(Optional<Throwable> failure) {
            if (failure.isPresent()) {
                world.trace().tell(
                        Shard.this + ": member " + process.id() + " stopped: " + failure.get());
                if (LateFounders.wasRemoved(process.id(), failure.get(),
                        running.values().stream().map(other -> other.node().status()))) {
                    turnedAway.add(process.id());
                } else {
                    process.failed(failure.get());
                }
            }
        }
    }
}
