// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import static java.util.Objects.requireNonNull;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.RoleName;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.StateMachine;
import io.jangada.simulation.internal.kit.DurableLog;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.DiskFaults;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A disk, the application's own storage, and the process that may run on them. Several machines can have one member ID. */
public final class Machine {
    private record Running(MemberLoops loops, AddressedNetwork network, RaftHost host,
            Map<Long, History> histories, Map<Long, SimMember> members) {}

    private record DataId(int serial, int lossCount, int destroyCount) {}

    public final long id;
    /** The storage of the persistent state machines, by group. */
    public final Map<Long, Journal.Saved> databases = new TreeMap<>();
    /** The own files of the directory states, by group. */
    public final Map<Long, Journal.Sum> workingCopies = new TreeMap<>();
    private final int serial;
    private final SimCluster cluster;
    private final Testbed bed;
    /** The groups in which the machine has, or may begin, a history of its own. No check looks at them until they follow a leader. */
    private final Set<Long> apart = new TreeSet<>();
    private final Map<Long, Integer> destroyCounts = new TreeMap<>();
    private MemoryDisk disk = MemoryDisk.withWindowsRules();
    private Optional<DiskFaults> faults = Optional.empty();
    private BiConsumer<Bytes, Journal.Sum> effects = (_, _) -> {};
    private @Nullable Running process;
    private boolean isStalled;
    private int lossCount;
    private int changesUntilBlocked;

    Machine(long id, int serial, SimCluster cluster) {
        this.id = id;
        this.serial = serial;
        this.cluster = cluster;
        bed = cluster.bed;
    }

    public void open() throws IOException {
        open(UnaryOperator.identity());
    }

    /** Starts the process without groups. If this throws, the machine stays down. */
    public void open(UnaryOperator<RaftHostBuilder> options) throws IOException {
        bed.tell(this + " starts");
        MemberLoops loops = new MemberLoops(bed.time, Long.toString(id), 1);
        AddressedNetwork network = cluster.links.network(id);
        try {
            RaftHost host = options.apply(RaftHost.builder(SimCluster.ID, id, MemberFiles.DIRECTORY)
                    .random(bed.chance.generator()).network(network).disk(disk).loops(loops)
                    .wal(SimCluster.wal(SimCluster.SEGMENT_BYTES))).open();
            process = new Running(loops, network, host, new TreeMap<>(), new TreeMap<>());
        } catch (IOException refused) {
            loops.end();
            network.close();
            throw refused;
        }
    }

    public boolean isUp() {
        return process != null;
    }

    /** Whether all threads run, so that a blocking call returns. */
    public boolean works() {
        return isUp() && !isStalled;
    }

    /** Whether no thread runs: the machine is down, frozen or suspended. */
    public boolean isHalted() {
        return !isUp() || running().loops().isPaused();
    }

    public RaftHost host() {
        return running().host();
    }

    private Running running() {
        return requireNonNull(process);
    }

    /** Starts a member whose state is a {@link Journal}. */
    public SimMember start(SimGroup group, GroupConfig config) throws IOException {
        History history = group.historyOn(id);
        BiFunction<Journal.Sum, Bytes, Journal.Sum> step = (before, command) -> {
            Journal.Sum after = before.plus(command);
            history.applied(this, before);
            history.applied(this, after);
            effects.accept(command, after);
            return after;
        };
        Journal journal = new Journal(group, this, step);
        var directory = new JournalDirectory(group.number, workingCopies, step);
        boolean isDirectory = group.settings.storage() == SimGroup.Storage.DIRECTORY;
        SimMember member = new SimMember(this, group, history,
                start(group, config,
                        isDirectory ? new DirectoryStateMachine<>(directory) : journal),
                isDirectory ? directory::sum : journal::sum, new CompletableFuture<>());
        running().members().put(group.number, member);
        member.node().addObserver(new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.ifPresent(member.failure()::complete);
            }
        });
        return member;
    }

    /** Starts a member with any state machine. The checks then see its messages and its log, but not its commands. */
    public <R> RaftNode<R> start(SimGroup group, GroupConfig config, StateMachine<R> state)
            throws IOException {
        History history = group.historyOn(id);
        history.starts(this, config);
        running().histories().put(group.number, history);
        RaftNode<R> node = host().start(config, state);
        String name = "  " + history + " on " + this;
        node.addObserver(new RaftObserver() {
            @Override
            public void roleChanged(RoleName role, long term) {
                if (role == RoleName.LEADER) {
                    history.elected(Machine.this, term);
                }
            }

            @Override
            public void leadershipBegan(long term) {
                bed.tell(name + " leads in term " + term);
            }

            @Override
            public void membershipChanged(ConfState confState, Optional<ConfChange> change) {
                bed.tell(name + (change.isPresent() ? " applies " : " restores ") + confState);
                if (--changesUntilBlocked == 0) {
                    blockApplyThread();
                }
            }
        });
        return node;
    }

    /** Lets the program act on each command that a journal applies, and on the sum after it. */
    public void afterEachCommand(BiConsumer<Bytes, Journal.Sum> effect) {
        effects = effect;
    }

    /** The member of {@code group}, which may have failed. */
    public Optional<SimMember> started(SimGroup group) {
        return Optional.ofNullable(process).map(running -> running.members().get(group.number))
                .filter(member -> member.group().equals(group));
    }

    /** The member of {@code group}, if it runs. */
    public Optional<SimMember> member(SimGroup group) {
        return started(group).filter(member -> !member.status().stopped());
    }

    public void stop(SimGroup group) {
        running().members().remove(group.number);
        bed.result(host().stop(group.number), "the stop of " + group);
    }

    /** Deletes the data of {@code group}, also in the application's storage. */
    public void destroy(SimGroup group) throws IOException {
        bed.tell(this + " destroys " + group);
        stop(group);
        host().destroy(group.number);
        running().histories().remove(group.number);
        databases.remove(group.number);
        workingCopies.remove(group.number);
        apart.remove(group.number);
        destroyCounts.merge(group.number, 1, Integer::sum);
    }

    /** Closes the host in order. */
    public void close() {
        bed.result(host().closeAsync(), "the close of " + this);
        crash();
    }

    public void crash() {
        if (process != null) {
            bed.tell(this + " crashes");
            process.loops().end();
            unplug();
            disk = disk.afterCrash();
            faults.ifPresent(disk::faults);
            process = null;
            isStalled = false;
        }
    }

    void unplug() {
        if (isUp() && running().network().moveTo(new LoopbackHub()) == cluster.links.hub) {
            cluster.links.reset(id);
        }
    }

    void plugIn() {
        if (isUp()) {
            running().histories().values().forEach(history -> history.returns(this));
            running().network().moveTo(cluster.links.hub);
        }
    }

    public void freeze() {
        stall("freezes", MemberLoops::pause);
    }

    /** Like {@link #freeze}, but the monotonic clock stops too. */
    public void suspend() {
        stall("is suspended", MemberLoops::suspend);
    }

    /** Sets the wall clock {@code shift} ahead of the right time, until the next call or a crash. */
    public void shiftWallClock(Duration shift) {
        if (!shift.isZero()) {
            bed.tell(this + " shifts its wall clock by " + shift);
        }
        if (isUp()) {
            running().loops().shiftWallClock(shift);
        }
    }

    public void blockDisk() {
        stall("waits for its disk", loops -> loops.pause(loops.find("wal-").orElseThrow()));
    }

    public void blockApplyThread() {
        stall("stops applying", loops -> loops.pause(loops.find("apply-").orElseThrow()));
    }

    /** Blocks the apply thread after it has applied or restored {@code count} more memberships. 0 cancels that. */
    public void blockApplyThreadAfter(int count) {
        changesUntilBlocked = count;
    }

    private void stall(String event, Consumer<MemberLoops> pause) {
        bed.tell(this + " " + event);
        pause.accept(running().loops());
        isStalled = true;
    }

    public void resume() {
        if (isStalled) {
            bed.tell(this + " resumes");
            running().loops().wake();
            isStalled = false;
            bed.time.runFor(Duration.ofMillis(1)); // The loops work off their tasks before the next blocking call.
        }
    }

    public MemoryDisk disk() {
        return disk;
    }

    /** Leaves the machine down and without any data. */
    public void wipe() {
        replaceDisk(MemoryDisk.withWindowsRules());
        databases.clear();
        workingCopies.clear();
    }

    /** Leaves the machine down, with {@code next} as its disk. The application's storage stays. */
    public void replaceDisk(MemoryDisk next) {
        crash();
        bed.tell(this + " gets another disk");
        disk = next;
        apart.clear();
        lostData();
    }

    /** Takes what {@code original} would have after a crash at this moment. */
    public void copyFrom(Machine original) {
        bed.tell(original + " is copied to " + this);
        disk = original.disk.afterCrash();
        databases.putAll(original.databases);
        workingCopies.putAll(original.workingCopies);
        apart.addAll(original.apart);
    }

    /** Tells the checks that the run has taken data from this machine. */
    public void lostData() {
        lossCount++;
    }

    /** Lets the disk's calls fail as {@code next} decides. Until {@link #mend}, no check reads the disk, so the run may also damage it. */
    public void makeFaulty(DiskFaults next) {
        faults = Optional.of(next);
        disk.faults(next);
    }

    public void mend() {
        faults = Optional.empty();
        disk.faults((_, _) -> Optional.empty());
        lostData();
    }

    public boolean isFaulty() {
        return faults.isPresent();
    }

    /** Whether a member with {@code config} begins its group alone if it finds no data. */
    public static boolean foundsAlone(GroupConfig config) {
        return config.start() == GroupStart.NEW && config.members().size() == 1;
    }

    /** A value that changes whenever the machine loses data of {@code group}. */
    Object dataId(long group) {
        return new DataId(serial, lossCount, destroyCounts.getOrDefault(group, 0));
    }

    /** The log of {@code group} on {@code from}; empty if it is unreadable. */
    public Optional<DurableLog> readLog(MemoryDisk from, long group) {
        return DurableLog.read(from.copy(), MemberFiles.LOG,
                SimCluster.wal(SimCluster.SEGMENT_BYTES), new WalIdentity(SimCluster.ID, id),
                group);
    }

    Optional<History> history(long group) {
        return Optional.ofNullable(process).map(running -> running.histories().get(group));
    }

    boolean isApart(long group) {
        return apart.contains(group);
    }

    /** Tells the checks that the files of {@code group} may belong to another history. */
    public void setApart(long group) {
        apart.add(group);
    }

    /** Ends the effect of {@link #setApart}. */
    public void follows(long group) {
        apart.remove(group);
    }

    Testbed bed() {
        return bed;
    }

    String describe(SimGroup group) {
        return this + ": " + Optional.ofNullable(process)
                .flatMap(running -> running.host().node(group.number)).map(node -> {
                    RaftStatus now = node.status();
                    return "leader=%s term=%s applied=%s last=%s votes=%s stopped=%s %s %s"
                            .formatted(now.leader(), now.term(), now.applied(), now.last(),
                                    now.votes(), now.stopped(), now.confState(), node.details()
                                            .problems().stream().map(GroupProblem::kind).toList());
                }).orElse(isUp() ? "not started" : "down");
    }

    @Override
    public String toString() {
        return "host " + id + "." + serial;
    }
}
