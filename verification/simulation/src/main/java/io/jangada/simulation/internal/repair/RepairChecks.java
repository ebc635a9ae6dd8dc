// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.status.internal.MemberProblem;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The promises of a {@link RepairCluster} that take time to check. The simulator's own knowledge of the faults decides who is healthy. */
record RepairChecks(RepairCluster cluster) {
    /** Ends all faults, and checks that each group becomes whole. Afterwards, any host may lose its data. */
    void settle() throws IOException {
        cluster.bed.tell("all faults end");
        cluster.links.restoreLink();
        for (RepairHost host : cluster.bed.chance.shuffled(cluster.hosts)) {
            if (!host.groups().isEmpty()) {
                host.bringBack();
            }
        }
        for (RepairGroup group : cluster.groups()) {
            await("a change of members ends", group, cluster.relocation(group)::isIdle);
            cluster.relocation(group).destroyLeftovers();
            checkRecovers(group);
        }
        cluster.pass(RepairCluster.REPORTED);
        for (RepairGroup group : cluster.groups()) {
            checkRecovers(group); // A loss that one group has proven may have reached the others only now.
        }
        for (RepairHost host : cluster.hosts) {
            host.repaired();
            host.groups().forEach(group -> host.witnesses.addAll(group.voters));
        }
        cluster.bed.tell("all groups are whole");
    }

    /** Checks liveness while the hosts that are down or partitioned stay so. */
    void checkMajorities() throws IOException {
        cluster.links.restoreLink();
        for (RepairHost host : cluster.hosts) {
            if (host.machine().isUp()) {
                host.run();
            }
        }
        for (RepairGroup group : cluster.groups()) {
            if (hasHealthyMajority(group)) {
                cluster.bed.tell(group + " has a healthy majority");
                checkRecovers(group);
            }
        }
    }

    /** Asks for a recovery plan, on a removed member if there is one. */
    void planRecovery() throws IOException {
        RepairGroup group = cluster.groups().stream()
                .filter(one -> !cluster.relocation(one).leftovers().isEmpty()).findFirst()
                .orElseGet(() -> cluster.bed.chance.oneOf(cluster.groups()));
        List<RepairHost> leftovers = cluster.relocation(group).leftovers();
        RepairHost host = cluster.bed.chance
                .oneOf(leftovers.isEmpty() ? cluster.hosts(group) : leftovers);
        if (!leftovers.isEmpty()) { // The other former hosts would tell the member of its removal.
            cluster.hosts.stream().filter(other -> !group.voters.contains(other.id))
                    .forEach(other -> other.machine().crash());
        }
        host.bringBack();
        checkMajorities();
        if (host.isDamaged() || !reachesLeader(host, group)) {
            return;
        }
        cluster.bed.tell(host.machine() + " plans a recovery of " + group);
        CompletableFuture<RecoveryPlan> plan = host.member(group).orElseThrow().node()
                .planRecovery();
        await("every call ends", group, plan::isDone);
        if (!plan.isCompletedExceptionally() && reachesLeader(host, group)) {
            throw new BrokenPromise("a healthy group gets no recovery plan",
                    host.machine() + " has one for " + cluster.sim.describe(group));
        }
    }

    private boolean reachesLeader(RepairHost host, RepairGroup group) {
        return host.member(group).isPresent() && hasHealthyMajority(group) && cluster.leader(group)
                .filter(leader -> host.machine().host().network().isConnected(leader.machine().id))
                .isPresent();
    }

    /** Whether the voters that are healthy and have all their data form a quorum. */
    private boolean hasHealthyMajority(RepairGroup group) {
        return cluster.relocation(group).isIdle() && 2 * group.voters.stream().map(cluster::host)
                .filter(host -> host.isHealthy() && !host.isDamaged()
                        && !group.joining.contains(host.id))
                .count() > group.voters.size();
    }

    /** Checks that {@code group} takes a write, and that each healthy voter gets it, votes, and knows the true members. */
    void checkRecovers(RepairGroup group) throws IOException {
        long countMin = group.history().seen().count() + 1;
        await("a healthy majority serves", group, () -> {
            if (group.history().seen().count() < countMin) {
                waiveAbsentFounders(group);
                cluster.callLeaders(group);
            }
            return group.history().seen().count() >= countMin;
        });
        List<RepairHost> healthy = group.voters.stream().map(cluster::host)
                .filter(RepairHost::isHealthy).toList();
        waiveAbsentFounders(group);
        awaitAll("every member votes again", group, healthy,
                member -> RepairCluster.isVoter(member.status())
                        && member.sum().get().count() >= countMin);
        awaitAll("every voter knows the members", group, healthy, member -> group.voters
                .equals(new TreeSet<>(AppliedMembership.ids(member.status().confState()))));
        awaitAll("no voter counts as removed", group, healthy,
                member -> !member.problems().contains(GroupProblem.REMOVED));
        healthy.forEach(host -> host.member(group).orElseThrow().read());
    }

    /* A first start needs all founders. So the operator lets the founders with their first disks do without those that stay away. */
    private void waiveAbsentFounders(RepairGroup group) {
        for (RepairHost host : cluster.hosts(group)) {
            if (group.founders.contains(host.id) && !host.isDamaged()) {
                host.member(group).map(member -> GroupInternals.of(member.node()))
                        .filter(node -> node.facts(MemberProblem.FoundersMissing.class)
                                .flatMap(missing -> missing.voters().stream())
                                .anyMatch(id -> !cluster.host(id).isHealthy()))
                        .ifPresent(GroupInternals::waiveMissingFounders);
            }
        }
    }

    private void awaitAll(String promise, RepairGroup group, List<RepairHost> among,
            Predicate<SimMember> condition) throws IOException {
        await(promise, group, () -> among.stream()
                .allMatch(host -> host.member(group).filter(condition).isPresent()));
    }

    private void await(String promise, RepairGroup group, BooleanSupplier reached)
            throws IOException {
        if (!cluster.passUntil(reached, Testbed.WAIT_MAX)) {
            throw new BrokenPromise(promise,
                    "not within " + Testbed.WAIT_MAX.toSeconds() + " s in "
                            + cluster.sim.describe(group));
        }
    }
}
