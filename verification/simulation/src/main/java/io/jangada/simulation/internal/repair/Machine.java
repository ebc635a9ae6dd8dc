// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import static java.util.Objects.requireNonNull;

import io.jangada.network.LoopbackHub;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.DirectoryStateMachine;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.kit.AddressedNetwork;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.kit.MemberLoops;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.WalConfig;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A disk, the storage of the state machines, and the process that may run on them. Several machines can have the ID of one {@link RepairHost}. */
final class Machine {
    private static final WalConfig WAL = new WalConfig(Testbed.SEGMENT_BYTES,
            2 * Testbed.COMMAND_BYTES_MAX, Testbed.SEGMENT_BYTES / 2);

    /** One start of a group. {@code failure} completes if an exception stops it. */
    record Started(Machine machine, RaftNode<Tally.Sum> node, Supplier<Tally.Sum> sum,
            CompletableFuture<Throwable> failure) {
        RaftStatus status() {
            return node.status();
        }

        List<String> problems() {
            return node.details().problems().stream().map(GroupProblem::kind).toList();
        }

        @Override
        public String toString() {
            RaftStatus now = status();
            return "%s: leader=%s term=%s applied=%s last=%s votes=%s %s %s".formatted(machine,
                    now.leader(), now.term(), now.applied(), now.last(), now.votes(),
                    now.confState(), problems());
        }
    }

    private record Running(MemberLoops loops, AddressedNetwork network, RaftHost host,
            Map<Long, Started> groups) {}

    final long id;
    /** The storage of the state machines, by group. */
    final Map<Long, Tally.Saved> states = new TreeMap<>();
    /** The own files of the directory states, by group. */
    final Map<Long, Tally.Sum> workingCopies = new TreeMap<>();
    /** By group, how often it has stopped here with a {@code LeftBehindException}. */
    final Map<Long, Integer> leftBehindCounts = new TreeMap<>();
    private final int serial;
    private final Testbed bed;
    private final Links links;
    private MemoryDisk disk = MemoryDisk.withWindowsRules();
    private @Nullable Running process;
    private boolean isStalled;
    private int changesUntilBlocked;

    Machine(long id, int serial, Testbed bed, Links links) {
        this.id = id;
        this.serial = serial;
        this.bed = bed;
        this.links = links;
    }

    /** Takes what {@code original} would have after a crash at this moment. */
    void copyFrom(Machine original) {
        bed.tell(original + " is copied to " + this);
        disk = original.disk.afterCrash();
        states.putAll(original.states);
        workingCopies.putAll(original.workingCopies);
    }

    boolean isUp() {
        return process != null;
    }

    /** Whether all threads run, so that a blocking call returns. */
    boolean works() {
        return isUp() && !isStalled;
    }

    RaftHost host() {
        return running().host();
    }

    private Running running() {
        return requireNonNull(process);
    }

    /** The member of {@code group}, which may have failed. */
    Optional<Started> started(RepairGroup group) {
        return Optional.ofNullable(process).map(running -> running.groups().get(group.number));
    }

    void open() throws IOException {
        bed.tell(this + " starts");
        MemberLoops loops = new MemberLoops(bed.time, Long.toString(id), 1);
        AddressedNetwork network = bed.network(links.hub, id);
        process = new Running(loops, network,
                bed.builder(id, network).disk(disk).loops(loops).wal(WAL).open(), new TreeMap<>());
    }

    void crash() {
        if (process != null) {
            bed.tell(this + " crashes");
            process.loops().end();
            unplug();
            disk = disk.afterCrash();
            process = null;
            isStalled = false;
        }
    }

    /** Takes the running machine off the network, so that another one can have its address. */
    void unplug() {
        if (running().network().moveTo(new LoopbackHub()) == links.hub) {
            links.reset(id);
        }
    }

    void plugIn() {
        running().network().moveTo(links.hub);
    }

    void freeze() {
        bed.tell(this + " freezes");
        running().loops().pause();
        isStalled = true;
    }

    void blockApplyThread() {
        bed.tell(this + " stops applying");
        running().loops().pause(running().loops().find("apply-").orElseThrow());
        isStalled = true;
    }

    /** Blocks the apply thread after it has applied or restored {@code count} more memberships. 0 cancels that. */
    void blockApplyThreadAfter(int count) {
        changesUntilBlocked = count;
    }

    void resume() {
        if (isStalled) {
            bed.tell(this + " resumes");
            running().loops().wake();
            isStalled = false;
            bed.time.runFor(Duration.ofMillis(1)); // The loops work off their tasks before the next blocking call.
        }
    }

    void start(RepairGroup group, GroupConfig config) throws IOException {
        Tally tally = new Tally(group, states, () -> openState(group));
        var directory = new TallyDirectory(group.number, workingCopies);
        Started started = new Started(this,
                host().start(config,
                        group.isDirectory ? new DirectoryStateMachine<>(directory) : tally),
                group.isDirectory ? directory::sum : tally::sum, new CompletableFuture<>());
        running().groups().put(group.number, started);
        String name = "  " + group + " on " + this;
        started.node().addObserver(new RaftObserver() {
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

            @Override
            public void stopped(Optional<Throwable> failure) {
                failure.ifPresent(started.failure()::complete);
            }
        });
    }

    /* Only the thread that starts the group waits. The host's loops keep running, and talk to the peers. */
    private void openState(RepairGroup group) {
        if (group.openingMillisMax > 0) {
            int millis = bed.chance.between(0, group.openingMillisMax);
            bed.tell("  " + group + " on " + this + " opens its state for " + millis + " ms");
            bed.time.runFor(Duration.ofMillis(millis));
        }
    }

    /** Takes the manifests of all saves from a machine that is down. */
    void loseSaves() throws IOException {
        Path snapshots = MemberFiles.DIRECTORY.resolve("snap");
        for (String sets : disk.listDirectories(snapshots)) {
            for (String name : disk.list(snapshots.resolve(sets))) {
                disk.vanish(snapshots.resolve(sets).resolve(name));
            }
        }
    }

    void destroy(RepairGroup group) throws IOException {
        bed.tell(this + " destroys " + group);
        if (running().groups().remove(group.number) != null) {
            bed.result(host().stop(group.number));
        }
        host().destroy(group.number);
        states.remove(group.number);
    }

    @Override
    public String toString() {
        return "host " + id + "." + serial;
    }
}
