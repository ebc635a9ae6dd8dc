// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raftnode.GroupProblem;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.MemberFiles;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The steps of a {@link RepairRun} that take data from a host. They cause only losses that the library promises to detect and
 * repair (recovery.md), so any violation is a fault of the library.
 */
final class RepairLosses {
    private static final int VOTERS_MIN = 3;
    private static final List<Duration> MOUNT_DELAYS = List.of(Duration.ZERO, Duration.ofSeconds(1),
            Duration.ofSeconds(5));

    private final RepairCluster cluster;
    private final RepairChecks checks;
    private final Chance chance;
    private final Set<Long> everDamaged = new HashSet<>();
    /** The hosts that have lost data again while another host shared no group with them. That one may name a run that they cannot place. */
    private final Set<Long> proneToFalseLoss = new HashSet<>();

    RepairLosses(RepairCluster cluster) {
        this.cluster = cluster;
        checks = new RepairChecks(cluster);
        chance = cluster.bed.chance;
    }

    /** Gives the host's address to a machine with an empty disk. The old machine crashes, freezes or keeps running. */
    void replace(RepairHost host) throws IOException {
        if (prepare(host)) {
            if (chance.once(4)) { // One peer may learn of the new machine only from the log.
                cluster.cutLink(host);
            }
            switchTo(host, host.emptyMachine());
        }
    }

    /** Gives the address back to the replaced machine, whether or not its successor was repaired. */
    void undoReplacement(RepairHost host) throws IOException {
        if (host.replaced().isPresent() && prepare(host)) {
            switchTo(host, host.replaced().orElseThrow());
            cluster.links.restoreLink();
        }
    }

    private void switchTo(RepairHost host, Machine next) throws IOException {
        if (chance.once(3)) {
            host.machine().crash();
        } else if (host.machine().isUp() && chance.once(2)) {
            host.machine().freeze();
        }
        damage(host);
        host.switchTo(next);
        host.run();
    }

    /**
     * Copies the host's disk while it runs, or starts the host on the last copy. Only peers that know of later writes can detect the copy. So
     * the voters of one group get such a write, and all other hosts are away until the host has heard those voters.
     */
    void copyOrRollBack(RepairHost host) throws IOException {
        if (!prepare(host)) {
            return;
        }
        if (host.copy().isEmpty()) {
            if (host.isDamaged()) { // A group with a stored loss cannot prove that the disk is an older copy (recovery.md).
                checks.settle();
            }
            host.takeCopy();
            return;
        }
        RepairGroup informed = Collections.max(chance.shuffled(host.groups()),
                Comparator.comparing(
                        group -> cluster.hosts(group).stream().allMatch(RepairHost::isHealthy)));
        cluster.links.restoreLink();
        for (RepairHost other : cluster.hosts) {
            if (informed.voters.contains(other.id)) {
                other.bringBack();
            } else {
                cluster.links.partition(other.id);
            }
        }
        checks.checkRecovers(informed);
        checks.checkRecovers(informed); // A member stores its commit index with the next entry.
        cluster.pass(RepairCluster.REPORTED);
        host.machine().crash();
        switchTo(host, host.copy().orElseThrow());
        host.discardOldMachines(); // Two disks with one history are no replacement that the log could record.
        cluster.pass(RepairCluster.REPORTED);
    }

    /** Starts the host on an empty directory, and later on its own. A second host may do the same. */
    void mountDirectoryLate(RepairHost host) throws IOException {
        List<RepairHost> late = crashWithTwin(host);
        for (RepairHost one : late) {
            one.switchTo(one.emptyMachine());
            one.run();
        }
        awaitMount();
        late.forEach(one -> one.machine().crash());
        for (RepairHost one : late) {
            one.switchTo(one.replaced().orElseThrow());
            one.run();
        }
    }

    /** Like {@link #mountDirectoryLate}, but only the storage of the state machines is missing. */
    void mountStatesLate(RepairHost host) throws IOException {
        List<RepairHost> late = crashWithTwin(host);
        if (late.size() > 1) { // A leader's snapshot would replace the logs of a majority.
            host.groups()
                    .forEach(group -> cluster.hosts(group).forEach(one -> one.machine().crash()));
        }
        Map<Machine, Map<Long, Journal.Saved>> unmounted = new LinkedHashMap<>();
        for (RepairHost one : late) {
            cluster.bed.tell(one.machine() + " lacks its states");
            unmounted.put(one.machine(), new TreeMap<>(one.machine().databases));
            one.machine().databases.clear();
            one.machine().lostData();
            if (late.size() == 1
                    && one.groups().getFirst().settings.storage() == SimGroup.Storage.DIRECTORY) {
                runWithoutSaves(one);
            }
            one.run();
        }
        awaitMount();
        unmounted.forEach((machine, states) -> {
            machine.crash();
            cluster.bed.tell(machine + " has its states again");
            states.forEach((group, saved) -> machine.databases.merge(group, saved,
                    (interim, own) -> late.size() > 1 ? own.newer(interim) : own));
        });
        for (RepairHost one : late) {
            one.run();
        }
    }

    private void runWithoutSaves(RepairHost host) throws IOException {
        Machine machine = host.machine();
        Map<Long, Journal.Sum> before = new TreeMap<>(machine.workingCopies);
        loseSaves(machine.disk());
        host.run();
        for (RepairGroup group : host.groups()) {
            SimMember member = host.member(group).orElseThrow();
            if (member.problems().contains(GroupProblem.LOST_DATA) && member.status().applied() <= 1
                    && !Objects.equals(before.get(group.number),
                            machine.workingCopies.get(group.number))) {
                throw new BrokenPromise("a member without its save keeps its files",
                        machine + " has dropped those of " + group);
            }
        }
    }

    /** Removes the manifests of all saves. */
    private static void loseSaves(MemoryDisk disk) throws IOException {
        Path snapshots = MemberFiles.DIRECTORY.resolve("snap");
        for (String sets : disk.listDirectories(snapshots)) {
            for (String name : disk.list(snapshots.resolve(sets))) {
                disk.vanish(snapshots.resolve(sets).resolve(name));
            }
        }
    }

    private void awaitMount() throws IOException {
        cluster.pass(chance.oneOf(MOUNT_DELAYS));
        cluster.groups().forEach(cluster::callLeaders);
        cluster.pass(RepairCluster.TURN);
    }

    /** Crashes {@code host} and perhaps a twin in a whole cluster, if they may start without their data. Returns the crashed hosts. */
    private List<RepairHost> crashWithTwin(RepairHost host) throws IOException {
        checks.settle();
        if (!mayLoseData(host)) {
            return List.of();
        }
        List<RepairHost> late = Stream
                .concat(Stream.of(host), chance.shuffled(cluster.hosts).stream()
                        .filter(other -> areTwins(host, other)).limit(chance.between(0, 1)))
                .toList();
        for (RepairHost one : late) {
            one.machine().crash();
            damage(one);
        }
        return late;
    }

    /* Without both twins, no group can commit a repair, which would outdate their data. Both ask the third voter, which remembers them. */
    private static boolean areTwins(RepairHost one, RepairHost other) {
        return one != other && one.groups().equals(other.groups())
                && one.groups().stream().allMatch(group -> group.voters.size() == VOTERS_MIN
                        && one.listed(group).containsAll(group.voters)
                        && other.listed(group).containsAll(group.voters));
    }

    /** Whether {@code group} may move to that many voters. New members would not notice a loss, and fewer might be unable to repair it. */
    boolean allowMove(RepairGroup group, int voterCount) {
        return cluster.hosts.stream().filter(RepairHost::isDamaged)
                .allMatch(host -> voterCount >= group.voters.size()
                        && host.member(group).filter(
                                member -> member.problems().contains(GroupProblem.LOST_DATA))
                                .isPresent());
    }

    /** Whether a group may go from the voters {@code before} to those {@code after}. Two voters cannot repair a false loss. */
    boolean allowVoters(Collection<Long> before, Collection<Long> after) {
        return Math.min(before.size(), after.size()) >= VOTERS_MIN || Stream
                .concat(before.stream(), after.stream()).noneMatch(proneToFalseLoss::contains);
    }

    /** Returns whether {@code host} may lose data, if need be after all faults have ended. */
    private boolean prepare(RepairHost host) throws IOException {
        if (!mayLoseData(host) && hasEnoughPeers(host) && chance.once(2)) {
            checks.settle();
        }
        return mayLoseData(host);
    }

    /* In each group, the other voters have all their data, and remember the host. The host itself may be in the middle of a repair. */
    private boolean mayLoseData(RepairHost host) {
        return hasEnoughPeers(host) && cluster.groups().stream()
                .filter(group -> host.groups().contains(group)
                        || cluster.relocation(group).wants(host))
                .allMatch(group -> cluster.relocation(group).isIdle()
                        && !group.founding.contains(host.id)
                        && host.witnesses.containsAll(group.voters)
                        && cluster.hosts(group).stream()
                                .noneMatch(other -> other != host && other.isDamaged()));
    }

    private static boolean hasEnoughPeers(RepairHost host) {
        return !host.groups().isEmpty()
                && host.groups().stream().allMatch(group -> group.voters.size() >= VOTERS_MIN);
    }

    private void damage(RepairHost host) {
        host.damaged();
        if (!everDamaged.add(host.id) && cluster.hosts.stream()
                .anyMatch(other -> Collections.disjoint(other.groups(), host.groups()))) {
            proneToFalseLoss.add(host.id);
        }
        cluster.hosts.stream().filter(other -> other != host)
                .forEach(other -> other.witnesses.remove(host.id));
    }
}
