// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.volumes;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AlreadyBegunException;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.DurableLog;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * The program on one machine of a {@link VolumeRun}, and the volumes that the operator gives it. The program always starts its group with
 * {@code NEW} and all founders.
 */
final class MountingHost {
    final long id;
    final Machine machine;
    private final SimCluster cluster;
    /** The volumes that are not the right ones. */
    private final Set<Volume> wrong = EnumSet.noneOf(Volume.class);
    /** Has the right volumes while they are not mounted. */
    private Machine shelf;
    /** Has the volumes of another history. */
    private Machine stranger;

    MountingHost(long id, SimCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        machine = cluster.machine(id);
        shelf = cluster.newMachine(id);
        stranger = shelf;
    }

    boolean hasRightVolumes() {
        return wrong.isEmpty();
    }

    /** Starts the program for the first time, with a call of {@code declareNew} if {@code declares}. */
    void install(SimGroup group, boolean declares) throws IOException {
        machine.open();
        if (declares) {
            cluster.bed.tell(machine + " declares " + group + " new");
            machine.host().declareNew(group.number);
        }
        run(group);
    }

    /** Starts the program, unless its group runs. On wrong volumes, the host may refuse. */
    void run(SimGroup group) {
        if (machine.member(group).isPresent()) {
            return;
        }
        try {
            if (machine.started(group).isPresent()) {
                machine.crash();
            }
            if (!machine.isUp()) {
                machine.open();
            }
            SimMember member = machine.start(group, group.config(GroupStart.NEW, group.founders));
            cluster.bed.check(member.failure(), this::stopped);
        } catch (IOException refused) {
            machine.crash();
            cluster.bed.tell(machine + " refuses to start: " + refused);
            if (hasRightVolumes()) {
                throw new BrokenPromise(VolumeChecks.SERVES_AGAIN,
                        machine + " refuses its own volumes: " + refused);
            }
        }
    }

    private void stopped(Throwable cause) {
        cluster.bed.tell("the group stops on " + machine + ": " + cause);
        if (!(cause instanceof LeftBehindException || cause instanceof AlreadyBegunException)) {
            throw new IllegalStateException("the group has failed on " + machine + ": " + cause,
                    cause);
        }
    }

    /** Crashes the machine, and keeps a copy of its volumes as those of another history. */
    void keepAsStranger() {
        stranger = copy();
    }

    /** Crashes the machine, and leaves empty directories in place of {@code volumes}. */
    void unmount(Set<Volume> volumes) throws IOException {
        shelf = copy();
        cluster.bed.tell(machine + " lacks " + volumes);
        wrong.addAll(volumes);
        for (Volume volume : volumes) {
            volume.clear(machine);
        }
    }

    /** Copies {@code volumes} of the other history into the machine's directories. */
    void takeFromStranger(Set<Volume> volumes, SimGroup group) throws IOException {
        cluster.bed.tell(machine + " gets " + volumes + " of another history");
        wrong.addAll(volumes);
        for (Volume volume : volumes) {
            volume.copy(stranger, machine);
        }
        machine.setApart(group.number);
    }

    /** The database that the host would have with {@code volumes} of the other history; empty unless it has a position and commands. */
    Optional<Journal.Saved> databaseWith(Set<Volume> volumes, SimGroup group) {
        Machine owner = volumes.contains(Volume.DATABASE) ? stranger : machine;
        return Optional.ofNullable(owner.databases.get(group.number))
                .filter(saved -> saved.sum().count() > 0);
    }

    /** Whether the log that the host would have with {@code volumes} of the other history has the entry {@code id}. */
    boolean logHasWith(Set<Volume> volumes, SimGroup group, EntryId id) {
        Machine owner = volumes.contains(Volume.LOG) ? stranger : machine;
        DurableLog log = owner.readLog(owner.disk().afterCrash(), group.number).orElseThrow();
        return log.begin().equals(id) || log.entries().contains(id);
    }

    /** Copies the right {@code volumes} over the present files, as one restores a backup. They still count as wrong. */
    void copyBackupOver(Set<Volume> volumes) throws IOException {
        cluster.bed.tell(machine + " gets a backup of " + volumes + " on top of its files");
        for (Volume volume : volumes) {
            volume.copy(shelf, machine);
        }
    }

    /** Crashes the machine, and mounts the right volumes again. */
    void remount(SimGroup group) throws IOException {
        machine.crash();
        cluster.bed.tell(machine + " has its volumes again");
        Journal.Saved interim = machine.databases.get(group.number);
        // With its log, the member may have filled an empty database, and dropped entries that the old one lacks.
        boolean keepsInterim = wrong.equals(Set.of(Volume.DATABASE)) && interim != null
                && group.history().contains(interim.sum());
        for (Volume volume : wrong) {
            volume.clear(machine);
            volume.copy(shelf, machine);
        }
        if (keepsInterim) {
            machine.databases.merge(group.number, interim, Journal.Saved::newer);
        }
        keepVolumes(group);
    }

    /** Accepts the present volumes as the right ones. */
    void keepVolumes(SimGroup group) {
        wrong.clear();
        machine.follows(group.number);
    }

    private Machine copy() {
        machine.crash();
        Machine copy = cluster.newMachine(id);
        copy.copyFrom(machine);
        return copy;
    }
}
