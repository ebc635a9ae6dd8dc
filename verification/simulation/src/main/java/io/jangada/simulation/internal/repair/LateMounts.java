// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.simulation.internal.seed.Chance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The step of a {@link SparseRun} in which hosts start on empty directories, and later on their volumes.
 *
 * <p>A group that has a quorum without the late hosts demotes them, which outdates their volumes (recovery.md). So either all their groups
 * have such a quorum, and can repair the volumes too, or none has.
 */
record LateMounts(RepairCluster cluster, Reinstalls reinstalls) {
    private static final Duration DELAY_MAX = Duration.ofSeconds(6);

    /** Mounts the volumes of some voters of {@code group} late. The cluster must be whole. */
    void mount(RepairGroup group) throws IOException {
        Chance chance = cluster.bed.chance;
        List<RepairHost> late = choose(group);
        cluster.bed.tell("hosts " + late.stream().map(host -> host.id).toList()
                + " start without their volumes");
        for (RepairHost host : late) {
            host.machine().crash();
            host.switchTo(host.emptyMachine());
            host.declareFutureGroups();
            host.listVoters(); // A host that is in an outdated list might only ever see the empty directory (recovery.md).
        }
        for (RepairHost host : late) {
            pause();
            host.run();
        }
        pause();
        if (chance.once(3)) {
            RepairHost host = chance.oneOf(late);
            host.machine().crash();
            host.run();
            pause();
        }
        // If they return one by one, the first may complete a quorum that demotes the others. A group can always spare one volume.
        if (late.size() > 2 || touchesReinstalled(late) || chance.once(2)) {
            late.forEach(host -> host.machine().crash());
        }
        for (RepairHost host : chance.shuffled(late)) {
            host.machine().crash();
            host.switchTo(host.replaced().orElseThrow());
            host.discardOldMachines();
            host.run();
            pause();
        }
    }

    /** Draws hosts that may be late together. One host alone always may. */
    private List<RepairHost> choose(RepairGroup group) {
        Chance chance = cluster.bed.chance;
        List<RepairHost> voters = chance.shuffled(cluster.hosts(group));
        List<RepairHost> late = voters.subList(0,
                chance.once(4) ? 1 : chance.between(2, voters.size() - 1));
        boolean allRepair = !touchesReinstalled(late)
                && groups(late).allMatch(one -> hasQuorumWithout(one, late));
        boolean allWait = groups(late)
                .allMatch(one -> !hasQuorumWithout(one, late) && countOthers(one, late) > 0);
        return allRepair || allWait ? late : voters.subList(0, 1);
    }

    /* A host that restarts may dial the former members in its log. So one late host may prove a further loss in another's group. */
    private boolean touchesReinstalled(List<RepairHost> late) {
        return groups(late).flatMap(group -> cluster.hosts(group).stream())
                .anyMatch(reinstalls::has);
    }

    private static Stream<RepairGroup> groups(List<RepairHost> hosts) {
        return hosts.stream().flatMap(host -> host.groups().stream());
    }

    private boolean hasQuorumWithout(RepairGroup group, List<RepairHost> late) {
        return 2 * countOthers(group, late) > group.voters.size();
    }

    /* Without such a voter, nobody would tell the late hosts of their loss, and they would begin the group again. */
    private long countOthers(RepairGroup group, List<RepairHost> late) {
        return cluster.hosts(group).stream().filter(host -> !late.contains(host)).count();
    }

    private void pause() throws IOException {
        cluster.groups().forEach(cluster::callLeaders);
        cluster.pass(cluster.bed.chance.span(Duration.ZERO, DELAY_MAX));
    }
}
