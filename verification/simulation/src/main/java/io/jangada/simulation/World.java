// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.NewerVersionException;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.services.origin.Origin;
import io.jangada.wal.disk.DiskCrashedException;
import io.jangada.wal.disk.Tear;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The simulated environment of a cluster: machines, links and time, and the faults that can hit
 * them.
 */
final class World implements SimulatedMember.Ends, MemberView {
    private static final String DAMAGED_SUFFIX = ".damaged";
    /**
     * The maximum delay of a task after its due time. A random delay decides the order of tasks.
     */
    static final int TURN_NANOS_MAX = 20_000;
    /** Most faults and outages last between {@code SHORT} and {@code LONG}. */
    static final Duration SHORT = Duration.ofMillis(5);
    static final Duration LONG = Duration.ofSeconds(8);
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final Duration COUNT = Duration.ofMillis(200);
    private static final Duration AFTER_A_STOP = Duration.ofMillis(500);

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
    private final SimulatedMember.Parts parts;
    private final Chance machines;
    private final SplittableRandom identities;
    private final Map<Long, Seat> seats = new TreeMap<>();
    private Consumer<SimulatedMember> leads = member -> {};
    private Consumer<SimulatedMember> joint = member -> {};
    private Duration forces = Duration.ZERO;
    private long slow;
    /** Whether a process is starting. No time may pass then, because other tasks would take its machine for one without a process. */
    private boolean isStarting;

    /** Creates the world of a run's first cluster, without machines. */
    World(Scenario scenario, VirtualEventLoops loops, Trace trace) {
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
                memory, new SteadyLeader(scenario, loops.clock()), laggards);
        flags = new InterruptFlags(scenario, invariants, trace.marks());
        diskCalls = new DiskCalls(this);
        failovers = new Failovers(this);
        unknowns = new Unknowns(trace.marks());
        loop = loops.loop("world", World::rethrow);
        machines = Chance.of(scenario.seed(), "machines");
        identities = Chance.of(scenario.seed(), "identities").generator();
        shards = new Shards(this);
        idleSpells = new IdleSpells(this);
        wires = new Wires(loop, loops.clock(), scenario,
                group -> shards.find(group).map(Shard::invariants).orElse(invariants), flags,
                trace);
        parts = new SimulatedMember.Parts(scenario, config(), loops, wires, invariants,
                memory, flags, trace, shards, this);
        later(LOOK, this::lookForCrashes);
        later(COUNT, this::countBytes);
    }

    /** Adds a machine with an empty disk for each of the scenario's voters. */
    void sitVoters() {
        List<Member> voters = new ArrayList<>();
        for (long id = 1; id <= scenario.count(Size.VOTERS); id++) {
            voters.add(new Member(id, List.of()));
            memory.choose(id);
        }
        voters.forEach(voter -> sit(voter.id(), GroupStart.NEW, voters));
        shards.place(voters.stream().map(Member::id).toList());
    }

    /** Starts the members: all at once in the first cluster, and at random times in a restored or forced one. */
    void begin() {
        if (oldMembers.isEmpty()) {
            present().forEach(this::start);
            return;
        }
        new Handshakes(this, oldMembers).begin();
        present().forEach(seat -> later(machines.span(SHORT, LONG), () -> start(seat)));
    }

    /** Ends this world, and returns one without machines for the next cluster. This world's members may come back there. */
    World next(Scenario next) {
        List<OldMember> all = new ArrayList<>(oldMembers);
        for (Seat seat : running()) {
            all.add(new OldMember(seat.id(), seat.origin()));
            end(seat);
        }
        loop.close();
        return new World(next, loops, trace, all, lastId());
    }

    /** The highest member ID in this cluster and all earlier ones. */
    long lastId() {
        return seats.keySet().stream().reduce(lastOldId, Math::max);
    }

    /** Checks each member's status. If a disk has crashed during a write, ends the process and starts it again later. */
    private void lookForCrashes() {
        for (Seat seat : running()) {
            seat.look();
            invariants.look(seat.id());
            if (seat.disk().isCrashed()) {
                trace.tell("member " + seat.id() + " has crashed");
                fall(seat);
                later(Duration.ofMillis(machines.between(1, 2_000)), () -> start(seat));
            }
        }
        later(LOOK, this::lookForCrashes);
    }

    /** Checks that each process keeps its limits for memory and disk space, and catches up with the leader. */
    private void countBytes() {
        shards.all().forEach(Shard::look);
        Optional<SimulatedMember> leader = leader();
        for (Seat seat : running()) {
            SimulatedMember process = seat.process().orElseThrow();
            invariants.keep(() -> {
                HeldEntries.check(process, logLimits);
                checkSpace(seat, process);
                leader.ifPresent(leads -> laggards.look(process, leads,
                        wires.queuedBytes(leads.id(), seat.id()) > 0));
            });
        }
        later(COUNT, this::countBytes);
    }

    private static void checkSpace(Seat seat, SimulatedMember process) {
        try {
            process.space().check(process, seat.disk().copy());
        } catch (IOException unreadable) {
            // The next start checks whether a fault has made the log unreadable.
        }
    }

    private static ServerConfig config() {
        try {
            return ServerConfig.builder("simulated", Path.of("/unused")).build();
        } catch (ConfigException impossible) {
            throw new IllegalStateException(impossible);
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

    Scenario scenario() {
        return scenario;
    }

    VirtualEventLoops loops() {
        return loops;
    }

    /** The event loop for everything that belongs to no member. */
    EventLoop loop() {
        return loop;
    }

    Trace trace() {
        return trace;
    }

    Invariants invariants() {
        return invariants;
    }

    Failovers failovers() {
        return failovers;
    }

    InterruptFlags flags() {
        return flags;
    }

    DiskCalls diskCalls() {
        return diskCalls;
    }

    MemoryLimits memory() {
        return memory;
    }

    Unknowns unknowns() {
        return unknowns;
    }

    TrueOutcomes trueOutcomes() {
        return trueOutcomes;
    }

    Marks marks() {
        return trace.marks();
    }

    Wires wires() {
        return wires;
    }

    Shards shards() {
        return shards;
    }

    IdleSpells idleSpells() {
        return idleSpells;
    }

    Seat seat(long id) {
        return Objects.requireNonNull(seats.get(id));
    }

    Map<Long, Seat> seats() {
        return seats;
    }

    /** The machines of members and of those that are about to join. */
    List<Seat> present() {
        return seats.values().stream().filter(seat -> !seat.isRetired()).toList();
    }

    /** The machines whose process runs. */
    List<Seat> running() {
        List<Seat> running = new ArrayList<>(seats.size());
        for (Seat seat : seats.values()) {
            if (!seat.isRetired() && seat.process().isPresent()) {
                running.add(seat);
            }
        }
        return running;
    }

    /** The running processes. */
    List<SimulatedMember> processes() {
        List<SimulatedMember> processes = new ArrayList<>(seats.size());
        for (Seat seat : running()) {
            processes.add(seat.process().orElseThrow());
        }
        return processes;
    }

    /** Returns the process that leads in the highest term, if there is a leader. */
    Optional<SimulatedMember> leader() {
        SimulatedMember best = null;
        long term = 0;
        for (Seat seat : running()) {
            SimulatedMember process = seat.process().orElseThrow();
            RaftStatus status = process.node().status();
            if (status.isLeader() && !status.stopped() && status.term() > term) {
                best = process;
                term = status.term();
            }
        }
        return Optional.ofNullable(best);
    }

    /** Adds a machine with an empty disk and no process. */
    Seat sit(long id, GroupStart how, List<Member> members) {
        double rate = scenario.faults().contains(Fault.DRIFT)
                ? 1 + machines.between(-80, 80) / 1e3
                : 1;
        Seat seat = new Seat(id, rate, how, members,
                new DiskTrouble(trace, scenario.seed(), id), new QuietGroup(scenario, id),
                oldMembers.isEmpty() ? Origin.PLAIN : Origin.UNDECIDED);
        if (seats.values().stream().anyMatch(one -> one.version() == Seat.NEXT_VERSION)) {
            seat.upgrade();
        }
        seats.put(id, seat);
        return seat;
    }

    /**
     * Starts the process. If it crashes during the start or refuses to start, tries again later.
     */
    void start(Seat seat) {
        if (seat.isRetired() || seat.process().isPresent()) {
            return;
        }
        wires.beginning(seat.id());
        if (!oldMembers.isEmpty()) {
            seat.origin(seat.origin().entered(seat.id(), identities.nextLong()));
            seats.keySet().stream().filter(other -> other != seat.id())
                    .forEach(other -> wires.awaitHandshakes(seat.id(), other));
        }
        seat.disk().beforeForces(() -> force(seat));
        seat.disk().faults(diskCalls.of(seat));
        try {
            SimulatedMember.durable(scenario, seat.id(), seat.disk().copy()).ifPresentOrElse(
                    found -> invariants.recovered(seat.id(), found),
                    () -> invariants.unreadable(seat.id()));
            invariants.keep(() -> seat.quietGroup().check(seat.disk().copy()));
            shards.on(seat.id()).forEach(shard -> shard.checkDisk(seat));
            invariants.began(seat.id(), seat.rate());
            seat.process(newProcess(seat));
            trace.tell("member " + seat.id() + " starts");
            if (isSetAside(seat)) {
                marks().see(Marks.Point.LOG_SET_ASIDE);
            }
        } catch (DiskCrashedException crashed) {
            trace.tell("member " + seat.id() + " crashes while it starts");
            marks().see(Marks.Point.CRASH_WHILE_STARTING);
            fall(seat);
            later(Duration.ofMillis(machines.between(1, 1_000)), () -> start(seat));
        } catch (NewerVersionException newer) {
            upgradeAgain(seat, newer);
            fall(seat);
            later(Duration.ofMillis(machines.between(100, 1_000)), () -> start(seat));
        } catch (IOException refused) {
            trace.tell("member " + seat.id() + " does not start: " + refused.getMessage());
            marks().see(Marks.Point.START_REFUSED);
            fall(seat);
            if (isRecovering(seat)) {
                if (!seat.isRecovering()) {
                    seat.recoversAt(invariants.appliedMax());
                }
                seat.wipe();
                forgot(seat, false);
                // The old disk may have recorded a lost run that these copies still know (ADR 5).
                present().forEach(Seat::dropCopies);
            }
            later(Duration.ofMillis(machines.between(100, 1_000)), () -> start(seat));
        }
    }

    private SimulatedMember newProcess(Seat seat) throws IOException {
        isStarting = true;
        try {
            return SimulatedMember.start(parts, seat, identities.split());
        } finally {
            isStarting = false;
        }
    }

    /**
     * Upgrades a member whose program is too old for the cluster's version. That failure is a violation unless the member has
     * gone back to an older program, or has never served (ADR 13).
     */
    private void upgradeAgain(Seat seat, NewerVersionException newer) {
        if (!seat.wentBack() && memory().isPublished(seat.id())) {
            throw invariants.unexpected(seat.id(), newer);
        }
        trace.tell("member " + seat.id() + " went back too late: " + newer.getMessage());
        marks().see(Marks.Point.WENT_BACK_TOO_LATE);
        seat.upgrade();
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
        return afterCrash(member, SimulatedMember.GROUP);
    }

    /** As {@link #afterCrash(long)}, for any group. */
    Optional<DurableLog> afterCrash(long member, long group) {
        Seat seat = seats.get(member);
        if (seat == null || seat.isRecovering()) {
            return Optional.empty();
        }
        Optional<DurableLog> left = SimulatedMember.durable(scenario, member,
                seat.disk().afterCrash(), group);
        if (left.isEmpty()) {
            throw new Violation("what is acknowledged survives a crash",
                    "a crash of member " + member + " would leave no log that can be read");
        }
        return left;
    }

    /**
     * Runs until {@code reached} is true or {@code span} is over. Throws the first violation, even if a member has caught it.
     * A member treats any exception in its tasks as its own failure, and only stops.
     */
    boolean runUntil(BooleanSupplier reached, Duration span) {
        boolean was = loops.runUntil(
                () -> invariants.broken().isPresent() || reached.getAsBoolean(), span);
        invariants.broken().ifPresent(violation -> {
            throw violation;
        });
        return was;
    }

    void later(Duration span, Runnable task) {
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
        if (isStarting || shards.isReconciling()) {
            return;
        }
        if (slow == seat.id() && !forces.isZero() && loops.current().startsWith("wal-")) {
            Optional<SimulatedMember> waits = seat.process();
            loops.runFor(forces);
            if (waits.isPresent() && !waits.equals(seat.process())) {
                throw new ProcessEnded();
            }
        }
    }

    /** Makes each force of the member's log take {@code span}. Only one disk is slow at a time; a span of zero ends the fault. */
    void forcesTake(long member, Duration span) {
        slow = member;
        forces = span;
    }

    /** Crashes the machine. {@code tear} decides which unforced writes are lost. */
    void crash(Seat seat, Tear tear) {
        trace.tell("member " + seat.id() + " crashes");
        seat.disk().crash();
        end(seat);
        seat.disk().restart(tear);
    }

    /** Crashes the machine, and tells the checks that {@code fault} is about to destroy data on its disk. */
    void crashForLoss(Seat seat, Fault fault) {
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
    boolean isRecovering(Seat seat) {
        return seat.isRecovering()
                || shards.all().stream().anyMatch(shard -> shard.isRecovering(seat.id()));
    }

    /**
     * Crashes the machine, if its process runs, and starts it again later. It may soon crash again.
     */
    void crashAndComeBack(Seat seat) {
        if (seat.process().isEmpty()) {
            return;
        }
        crash(seat, Tear.random(machines.generator()));
        if (machines.once(4)) {
            seat.disk().crashAt(seat.disk().operations() + machines.between(1, 40));
        }
        later(machines.span(SHORT, LONG), () -> start(seat));
    }

    private void fall(Seat seat) {
        end(seat);
        seat.disk().restart(Tear.random(identities.split()));
    }

    /** Kills the process. The machine keeps running. */
    void kill(Seat seat) {
        trace.tell("member " + seat.id() + " is killed");
        seat.process().ifPresent(failovers::killed);
        end(seat);
        seat.disk().restartProcess();
    }

    private void end(Seat seat) {
        seat.process().ifPresent(process -> {
            process.loops().end();
            wires.ended(seat.id(), !seat.disk().isCrashed());
        });
        shards.all().forEach(shard -> shard.ended(seat.id()));
        seat.ended();
    }

    @Override
    public void stopped(SimulatedMember member, Optional<Throwable> failure) {
        failure.ifPresent(why -> {
            Seat seat = seats.get(member.id());
            if (why instanceof NewerVersionException newer && seat != null) {
                upgradeAgain(seat, newer);
            } else if (isOfTheDisk(why)) {
                marks().see(isCrash(why)
                        ? Marks.Point.CRASH_IN_A_WRITE
                        : Marks.Point.DISK_ENDS_A_MEMBER);
            } else if (seat != null && LateFounders.wasRemoved(member.id(), why,
                    processes().stream().map(other -> other.node().status()))) {
                trace.tell("member " + seat.id() + " begins too late: it was removed");
                seat.retire();
            } else {
                throw invariants.unexpected(member.id(), why);
            }
        });
        later(AFTER_A_STOP, () -> {
            Seat seat = seats.get(member.id());
            if (seat != null && seat.process().filter(member::equals).isPresent()) {
                fall(seat);
                later(Duration.ofMillis(machines.between(1, 2_000)), () -> start(seat));
            }
        });
    }

    private static boolean isCrash(Throwable failure) {
        return failure instanceof DiskCrashedException
                || failure.getCause() instanceof DiskCrashedException;
    }

    private static boolean isSetAside(Seat seat) throws IOException {
        return seat.disk().list(SimulatedMember.DIRECTORY.resolve("wal")).stream()
                .anyMatch(name -> name.endsWith(DAMAGED_SUFFIX));
    }

    private static boolean isOfTheDisk(Throwable failure) {
        for (Throwable why = failure; why != null; why = why.getCause()) {
            if (why instanceof IOException || why instanceof UncheckedIOException) {
                return true;
            }
        }
        return false;
    }

    /**
     * Ends every process that is not in {@code members}. Such a process was removed without knowing it, or never became a
     * member.
     */
    void retireAllBut(List<SimulatedMember> members) {
        for (Seat seat : running()) {
            if (!members.contains(seat.process().orElseThrow())) {
                end(seat);
                seat.retire();
            }
        }
    }

    /** Calls {@code of} for each process that becomes leader. */
    void whenLeads(Consumer<SimulatedMember> of) {
        leads = of;
    }

    @Override
    public void leads(SimulatedMember member) {
        leads.accept(member);
    }

    /** Calls {@code of} for each leader whose configuration becomes joint. */
    void whenJoint(Consumer<SimulatedMember> of) {
        joint = of;
    }

    @Override
    public void joint(SimulatedMember member) {
        if (member.node().status().isLeader()) {
            joint.accept(member);
        }
    }

    @Override
    public void removed(SimulatedMember member) {
        later(AFTER_A_STOP, () -> {
            Seat seat = seats.get(member.id());
            if (seat != null && seat.process().filter(member::equals).isPresent()) {
                trace.tell("member " + member.id() + " is gone for good");
                end(seat);
                seat.retire();
            }
        });
    }
}
