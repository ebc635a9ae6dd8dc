// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.simulation.internal.seed.Chance;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The hosts of a {@link SparseRun} that gave up their groups, and then got an empty disk. They have lost no data. But any former peer may
 * prove the loss of the old disk much later, and the host then needs a repair in all its groups.
 */
final class Reinstalls {
    private static final int HOSTS_MAX = 2;
    /** A host stops dialing a former peer that has been unreachable for 30 s. */
    private static final Duration FORGOTTEN = Duration.ofSeconds(32);

    private final RepairCluster cluster;
    private final Chance chance;
    /** By reinstalled host, the hosts that its present disk has certainly met. */
    private final Map<Long, Set<Long>> met = new TreeMap<>();
    /** By reinstalled host, the numbers of the groups that its present disk has founded. */
    private final Map<Long, Set<Long>> founded = new TreeMap<>();

    Reinstalls(RepairCluster cluster) {
        this.cluster = cluster;
        chance = cluster.bed.chance;
    }

    boolean has(RepairHost host) {
        return met.containsKey(host.id);
    }

    /** Chooses the host to reinstall. Most hosts must keep their disks, so that each group finds enough members that it {@link #mayJoin}. */
    RepairHost next() {
        return met.size() == HOSTS_MAX
                ? cluster.host(chance.oneOf(List.copyOf(met.keySet())))
                : chance.oneOf(cluster.hosts(chance.oneOf(cluster.groups())));
    }

    /** Gives an empty disk to a host without groups. Its former peers may still dial it, or have restarted, or have given up. */
    void reinstall(RepairHost host) throws IOException {
        cluster.bed.tell("host " + host.id + " is reinstalled");
        host.machine().crash();
        host.switchTo(host.emptyMachine());
        host.discardOldMachines();
        host.declareFutureGroups();
        met.put(host.id, new TreeSet<>(Set.of(host.id)));
        founded.remove(host.id);
        if (chance.once(4)) {
            cluster.pass(FORGOTTEN);
        } else if (!chance.once(6)) {
            restartOthers(host);
        }
        if (chance.once(2)) {
            host.run();
        }
    }

    private void restartOthers(RepairHost reinstalled) throws IOException {
        for (RepairHost other : chance.shuffled(cluster.hosts)) {
            if (other != reinstalled && other.machine().isUp()) {
                expectRestart(other);
                other.machine().crash();
                other.listVoters();
                other.run();
            }
        }
    }

    /** Whether {@code host} may share a group with {@code members}. Two reinstalled hosts could need their repairs at once, and halt it. */
    boolean mayJoin(RepairHost host, Collection<Long> members) {
        return !has(host) || members.stream().noneMatch(met::containsKey);
    }

    /**
     * Notes that {@code group} is about to have {@code members}. If a reinstalled host has not met all of them, it cannot rule out that its
     * log has diverged from theirs. So this group may stop there (recovery.md), but no other group may.
     */
    void expectMeeting(RepairGroup group, Collection<Long> members) {
        met.forEach((id, known) -> {
            if (members.contains(id) && !known.containsAll(members)) {
                cluster.host(id).possibleStrays.add(group.number);
            }
        });
    }

    /** Notes that {@code host} restarts. If it is reinstalled, a former peer may report to it before its groups' voters (recovery.md). */
    void expectRestart(RepairHost host) {
        if (has(host)) {
            cluster.groups().forEach(group -> host.possibleStrays.add(group.number));
        }
    }

    /** Notes a new group. A reinstalled founder cannot rule out that all founders have started on empty directories (recovery.md). */
    void founded(RepairGroup group) {
        group.voters.stream().filter(met::containsKey)
                .forEach(id -> founded.computeIfAbsent(id, _ -> new TreeSet<>())
                        .add(group.number));
        allowFoundedStrays();
    }

    private void allowFoundedStrays() {
        founded.forEach((id, groups) -> cluster.host(id).possibleStrays.addAll(groups));
    }

    /** Notes that all groups are whole, so the members of each have met. */
    void settled() {
        met.forEach((id, known) -> {
            RepairHost host = cluster.host(id);
            host.groups().forEach(group -> known.addAll(group.voters));
            host.possibleStrays.clear();
        });
        allowFoundedStrays();
    }
}
