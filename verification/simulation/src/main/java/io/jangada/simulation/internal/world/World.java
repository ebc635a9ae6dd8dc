// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.internal.cluster.Origin;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.Size;
import io.jangada.simulation.internal.check.InterruptFlags;
import io.jangada.simulation.internal.check.Invariants;
import io.jangada.simulation.internal.check.Laggards;
import io.jangada.simulation.internal.check.MemberView;
import io.jangada.simulation.internal.check.MemoryLimits;
import io.jangada.simulation.internal.check.MessageChecks;
import io.jangada.simulation.internal.check.SteadyLeader;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import io.jangada.simulation.internal.kit.LogLimits;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.network.Wires;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The simulated environment of a cluster: machines, links and time, and the faults that can hit
 * them.
 */
public final class World implements MemberView {
    /** Most faults and outages last between {@code SHORT} and {@code LONG}. */
    public static final Duration SHORT = Duration.ofMillis(5);
    public static final Duration LONG = Duration.ofSeconds(8);
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final Duration COUNT = Duration.ofMillis(200);
    private static final Duration RECOVERY = Duration.ofMinutes(2);

    private final Scenario scenario;
    private final VirtualEventLoops loops;
    private final Trace trace;
    /** The members of the clusters before this one; empty in the first. */
    private final List<OldMember> oldMembers;
    private final long lastOldId;
    private final MemoryLimits memory;
    private final Invariants invariants;
    private final Laggards laggards;
    private final InterruptFlags flags;
    private final DiskCalls diskCalls;
    private final Failovers failovers;
    private final LogLimits logLimits;
    private final Wires wires;
    private final Shards shards;
    private final IdleSpells idleSpells;
    private final Unknowns unknowns;
    private final TrueOutcomes trueOutcomes = new TrueOutcomes();
    private final EventLoop loop;
    private final Supervisor supervisor;
    private final Chance machines;
    private final Map<Long, Seat> seats = new TreeMap<>();
    private Consumer<ServerProcess> leads = _ -> {};
    private Consumer<ServerProcess> joint = _ -> {};
    private Duration forces = Duration.ZERO;
    private long slow;
    private long endedCommitMax;

    /** Creates the world of a run's first cluster, without machines. */
    public World(Scenario scenario, VirtualEventLoops loops, Trace trace) {
        this(scenario, loops, trace, List.of(), 0);
    }

    private World(Scenario scenario, VirtualEventLoops loops, Trace trace,
            List<OldMember> oldMembers, long lastOldId) {
        this.lastOldId = lastOldId;
        this.scenario = scenario;
        this.loops = loops;
        this.trace = trace;
        this.oldMembers = List.copyOf(oldMembers);
        memory = new MemoryLimits(scenario);
        logLimits = LogLimits.of(scenario);
        trace.tell("logs have " + logLimits);
        laggards = new Laggards(scenario, loops.clock(), this);
        invariants = new Invariants(trace, new MessageChecks(scenario, loops.clock(), this),
                List.of(memory, laggards, new SteadyLeader(scenario, loops.clock())));
        flags = new InterruptFlags(scenario, invariants, trace.marks());
        diskCalls = new DiskCalls(this);
        failovers = new Failovers(this);
        unknowns = new Unknowns(trace.marks());
        loop = loops.loop("world", World::rethrow);
        machines = Chance.of(scenario.seed(), "machines");
        shards = new Shards(this);
        idleSpells = new IdleSpells(this);
        wires = new Wires(loop, loops.clock(), scenario,
                group -> shards.find(group).map(Shard::invariants).orElse(invariants), flags,
                trace);
        supervisor = new Supervisor(this);
        later(LOOK, this::lookForCrashes);
        later(COUNT, this::countBytes);
    }

    /** Adds a machine with an empty disk for each of the scenario's voters. */
    public void sitVoters() {
        List<Member> voters = new ArrayList<>();
        for (long id = 1; id <= scenario.count(Size.VOTERS); id++) {
            voters.add(new Member(id, List.of()));
            memory.choose(id);
        }
        voters.forEach(voter -> sit(voter.id(), GroupStart.NEW, voters));
        shards.place(voters.stream().map(Member::id).toList());
    }

    /** Starts the members: all at once in the first cluster, and at random times in a restored or forced one. */
    public void begin() {
        if (oldMembers.isEmpty()) {
            present().forEach(this::start);
            return;
        }
        new Handshakes(this, oldMembers).begin();
        present().forEach(seat -> later(machines.span(SHORT, LONG), () -> start(seat)));
    }

    /** Ends this world, and returns one without machines for the next cluster. This world's members may come back there. */
    public World next(Scenario next) {
        List<OldMember> all = new ArrayList<>(oldMembers);
        for (Seat seat : running()) {
            all.add(new OldMember(seat.id(), seat.origin()));
            end(seat);
        }
        loop.close();
        return new World(next, loops, trace, all, lastId());
    }

    /** The highest member ID in this cluster and all earlier ones. */
    public long lastId() {
        return seats.keySet().stream().reduce(lastOldId, Math::max);
    }

    /** Checks each member's status. If a disk has crashed during a write, ends the process and starts it again later. */
    private void lookForCrashes() {
        for (Seat seat : running()) {
            seat.look();
            invariants.look(seat.id());
            if (seat.disk().isCrashed()) {
                trace.tell("member " + seat.id() + " has crashed");
                supervisor.restart(seat);
            }
        }
        later(LOOK, this::lookForCrashes);
    }

    /** Checks that each process keeps its limits for memory and disk space, and catches up with the leader. */
    private void countBytes() {
        shards.all().forEach(Shard::look);
        Optional<ServerProcess> leader = leader();
        for (Seat seat : running()) {
            ServerProcess process = seat.process().orElseThrow();
            invariants.keep(() -> {
                HeldEntries.check(process, logLimits);
                checkSpace(seat, process);
                leader.ifPresent(leads -> laggards.look(process, leads,
                        wires.queuedBytes(leads.id(), seat.id()) > 0));
            });
        }
        later(COUNT, this::countBytes);
    }

    private static void checkSpace(Seat seat, ServerProcess process) {
        try {
            process.space().check(process, seat.disk().copy());
        } catch (IOException _) {
            // The next start checks whether a fault has made the log unreadable.
        }
    }

    private static void rethrow(Throwable thrown) {
        if (thrown instanceof RuntimeException unexpected) {
            throw unexpected;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
        throw new IllegalStateException(thrown);
    }

    public Scenario scenario() {
        return scenario;
    }

    public VirtualEventLoops loops() {
        return loops;
    }

    /** The event loop for everything that belongs to no member. */
    public EventLoop loop() {
        return loop;
    }

    public Trace trace() {
        return trace;
    }

    public Invariants invariants() {
        return invariants;
    }

    public Failovers failovers() {
        return failovers;
    }

    InterruptFlags flags() {
        return flags;
    }

    public DiskCalls diskCalls() {
        return diskCalls;
    }

    public MemoryLimits memory() {
        return memory;
    }

    public Unknowns unknowns() {
        return unknowns;
    }

    public TrueOutcomes trueOutcomes() {
        return trueOutcomes;
    }

    public RarePoints marks() {
        return trace.marks();
    }

    public Wires wires() {
        return wires;
    }

    public Shards shards() {
        return shards;
    }

    public IdleSpells idleSpells() {
        return idleSpells;
    }

    public Seat seat(long id) {
        return Objects.requireNonNull(seats.get(id));
    }

    public Map<Long, Seat> seats() {
        return seats;
    }

    /** The machines of members and of those that are about to join. */
    public List<Seat> present() {
        return seats.values().stream().filter(seat -> !seat.isRetired()).toList();
    }

    /** The machines whose process runs. */
    public List<Seat> running() {
        List<Seat> running = new ArrayList<>(seats.size());
        for (Seat seat : seats.values()) {
            if (!seat.isRetired() && seat.process().isPresent()) {
                running.add(seat);
            }
        }
        return running;
    }

    /** The running processes. */
    public List<ServerProcess> processes() {
        List<ServerProcess> processes = new ArrayList<>(seats.size());
        for (Seat seat : running()) {
            processes.add(seat.process().orElseThrow());
        }
        return processes;
    }

    /** Returns the process that leads in the highest term, if there is a leader. */
    public Optional<ServerProcess> leader() {
        ServerProcess best = null;
        long term = 0;
        for (Seat seat : running()) {
            ServerProcess process = seat.process().orElseThrow();
            RaftStatus status = process.node().status();
            if (status.isLeader() && !status.stopped() && status.term() > term) {
                best = process;
                term = status.term();
            }
        }
        return Optional.ofNullable(best);
    }

    /** Adds a machine with an empty disk and no process. */
    public Seat sit(long id, GroupStart how, List<Member> members) {
        double rate = scenario.faults().contains(Fault.DRIFT)
                ? 1 + machines.between(-80, 80) / 1e3
                : 1;
        Seat seat = new Seat(id, rate, how, members,
                new DiskTrouble(trace, scenario.seed(), id), new QuietGroup(scenario, id),
                oldMembers.isEmpty() ? Origin.PLAIN : Origin.UNDECIDED);
        if (seats.values().stream().anyMatch(one -> one.version() == MemberFiles.NEXT_VERSION)) {
            seat.upgrade();
        }
        seats.put(id, seat);
        return seat;
    }

    /**
     * Starts the process. If it crashes during the start or refuses to start, tries again later.
     */
    public void start(Seat seat) {
        supervisor.start(seat);
    }

    /** Connects the machine and its disk to the faults. A restored member draws {@code number} at its first start. */
    void powerOn(Seat seat, long number) {
        wires.beginning(seat.id());
        if (!oldMembers.isEmpty()) {
            seat.origin(seat.origin().entered(seat.id(), number));
            seats.keySet().stream().filter(other -> other != seat.id())
                    .forEach(other -> wires.awaitHandshakes(seat.id(), other));
        }
        seat.disk().beforeForces(() -> force(seat));
        seat.disk().faults(diskCalls.of(seat));
    }

    /** Gives a new disk to a member that cannot start on its damaged one. */
    void replaceDisk(Seat seat) {
        if (!seat.isRecovering()) {
            seat.recoversAt(invariants.appliedMax());
        }
        seat.wipe();
        forgot(seat, false);
        // The old disk may have recorded a lost run that these copies still know (recovery.md).
        present().forEach(Seat::dropCopies);
    }

    /** The highest index that any process has known to be committed. */
    public long commitMax() {
        return processes().stream().mapToLong(process -> process.node().status().commit())
                .reduce(endedCommitMax, Math::max);
    }

    @Override
    public Optional<RaftStatus> status(long member) {
        return Optional.ofNullable(seats.get(member)).flatMap(Seat::process)
                .map(process -> process.node().status());
    }

    @Override
    public boolean hadDiskFault(long member) {
        Seat seat = seats.get(member);
        return seat != null && seat.hadDiskFault();
    }

    @Override
    public Optional<DurableLog> afterCrash(long member) {
        return afterCrash(member, MemberFiles.GROUP);
    }

    /** As {@link #afterCrash(long)}, for any group. */
    Optional<DurableLog> afterCrash(long member, long group) {
        Seat seat = seats.get(member);
        if (seat == null || seat.isRecovering()) {
            return Optional.empty();
        }
        Optional<DurableLog> left = MemberFiles.durable(scenario, member,
                seat.disk().afterCrash(), group);
        if (left.isEmpty()) {
            throw new BrokenPromise("what is acknowledged survives a crash",
                    "a crash of member " + member + " would leave no log that can be read");
        }
        return left;
    }

    /**
     * Runs until {@code reached} is true or {@code span} is over. Throws the first violation, even if a member has caught it.
     * A member treats any exception in its tasks as its own failure, and only stops.
     */
    public boolean runUntil(BooleanSupplier reached, Duration span) {
        boolean was = loops.runUntil(
                () -> invariants.broken().isPresent() || reached.getAsBoolean(), span);
        invariants.broken().ifPresent(violation -> {
            throw violation;
        });
        return was;
    }

    /**
     * The time that a cluster without faults has for one step of its recovery. A quorum does not wait for a slow state machine, so its
     * backlog can exceed any fixed time.
     */
    public Duration recoveryTime() {
        return RECOVERY.plus(ApplyTimes.wholeLog(this));
    }

    public void later(Duration span, Runnable task) {
        loop.schedule(task, span.toNanos());
    }

    /**
     * Unwinds the task of a process that ended while it waited for its disk. This is an error because the task might catch an
     * exception, try again, and change the files of the next process.
     */
    private static final class ProcessEnded extends Error {
        private static final long serialVersionUID = 1;
    }

    private void force(Seat seat) {
        if (supervisor.isStarting() || shards.isReconciling()) {
            return;
        }
        if (slow == seat.id() && !forces.isZero() && loops.current().startsWith("wal-")) {
            Optional<ServerProcess> waits = seat.process();
            loops.runFor(forces);
            if (waits.isPresent() && !waits.equals(seat.process())) {
                throw new ProcessEnded();
            }
        }
    }

    /** Makes each force of the member's log take {@code span}. Only one disk is slow at a time; a span of zero ends the fault. */
    public void forcesTake(long member, Duration span) {
        slow = member;
        forces = span;
    }

    /** Crashes the machine. {@code tear} decides which unforced writes are lost. */
    public void crash(Seat seat, Tear tear) {
        trace.tell("member " + seat.id() + " crashes");
        seat.disk().crash();
        end(seat);
        seat.disk().restart(tear);
    }

    /** Crashes the machine, and tells the checks that {@code fault} is about to destroy data on its disk. */
    public void crashForLoss(Seat seat, Fault fault) {
        crash(seat, Tear.LOSE_ALL);
        trace.tell("member " + seat.id() + " loses something");
        seat.recoversAt(invariants.appliedMax());
        forgot(seat, fault == Fault.DAMAGE);
    }

    private void forgot(Seat seat, boolean byDamage) {
        invariants.forgot(seat.id(), byDamage);
        shards.on(seat.id()).forEach(shard -> shard.lost(seat.id(), byDamage));
    }

    /** Whether any group on {@code seat} lost data and has not recovered it. */
    public boolean isRecovering(Seat seat) {
        return seat.isRecovering()
                || shards.all().stream().anyMatch(shard -> shard.isRecovering(seat.id()));
    }

    /**
     * Crashes the machine, if its process runs, and starts it again later. It may soon crash again.
     */
    public void crashAndComeBack(Seat seat) {
        if (seat.process().isEmpty()) {
            return;
        }
        crash(seat, Tear.random(machines.generator()));
        if (machines.once(4)) {
            seat.disk().crashAt(seat.disk().operations() + machines.between(1, 40));
        }
        later(machines.span(SHORT, LONG), () -> start(seat));
    }

    /** Kills the process. The machine keeps running. */
    public void kill(Seat seat) {
        trace.tell("member " + seat.id() + " is killed");
        seat.process().ifPresent(failovers::killed);
        end(seat);
        seat.disk().restartProcess();
    }

    /** Ends the process at once, if there is one. */
    void end(Seat seat) {
        endedCommitMax = commitMax();
        seat.process().ifPresent(process -> {
            process.loops().end();
            process.port().abandon();
            wires.ended(seat.id(), !seat.disk().isCrashed());
        });
        shards.all().forEach(shard -> shard.ended(seat.id()));
        seat.ended();
    }

    /**
     * Ends every process that is not in {@code members}. Such a process was removed without knowing it, or never became a
     * member.
     */
    public void retireAllBut(List<ServerProcess> members) {
        for (Seat seat : running()) {
            if (!members.contains(seat.process().orElseThrow())) {
                end(seat);
                seat.retire();
            }
        }
    }

    /** Calls {@code of} for each process that becomes leader. */
    public void whenLeads(Consumer<ServerProcess> of) {
        leads = of;
    }

    void leads(ServerProcess member) {
        leads.accept(member);
    }

    /** Calls {@code of} for each leader whose configuration becomes joint. */
    public void whenJoint(Consumer<ServerProcess> of) {
        joint = of;
    }

    void joint(ServerProcess member) {
        if (member.node().status().isLeader()) {
            joint.accept(member);
        }
    }
}
