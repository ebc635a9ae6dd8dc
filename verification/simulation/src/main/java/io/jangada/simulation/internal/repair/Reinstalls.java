// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.simulation.internal.seed.Chance;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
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
    private final Set<Long> reinstalled = new TreeSet<>();

    Reinstalls(RepairCluster cluster) {
        this.cluster = cluster;
        chance = cluster.bed.chance;
    }

    boolean has(RepairHost host) {
        return reinstalled.contains(host.id);
    }

    /** Chooses the host to reinstall. Most hosts must keep their disks, so that each group finds enough members that it {@link #mayJoin}. */
    RepairHost next() {
        return reinstalled.size() == HOSTS_MAX
                ? cluster.host(chance.oneOf(List.copyOf(reinstalled)))
                : chance.oneOf(cluster.hosts(chance.oneOf(cluster.groups())));
    }

    /** Gives an empty disk to a host without groups. Its former peers may still dial it, or have restarted, or have given up. */
    void reinstall(RepairHost host) throws IOException {
        cluster.bed.tell("host " + host.id + " is reinstalled");
        host.machine().crash();
        host.switchTo(host.emptyMachine());
        host.discardOldMachines();
        host.declareFutureGroups();
        reinstalled.add(host.id);
        if (chance.once(4)) {
            cluster.pass(FORGOTTEN);
        } else if (!chance.once(6)) {
            restartOthers(host);
        }
        if (chance.once(2)) {
            host.run();
        }
    }

    private void restartOthers(RepairHost host) throws IOException {
        for (RepairHost other : chance.shuffled(cluster.hosts)) {
            if (other != host && other.machine().isUp()) {
                other.machine().crash();
                other.listVoters();
                other.run();
            }
        }
    }

    /** Whether {@code host} may share a group with {@code members}. Two reinstalled hosts could need their repairs at once, and halt it. */
    boolean mayJoin(RepairHost host, Collection<Long> members) {
        return !has(host) || members.stream().noneMatch(reinstalled::contains);
    }
}
