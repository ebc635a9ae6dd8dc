// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A part of a {@link LongRun}: a survivor recovers a group in place, and random steps follow before the operator clears the old members away. */
final class LostMajority {
    private static final int STEPS_MAX = 8;
    private static final Duration FENCED_WITHIN = Duration.ofSeconds(5);

    private final AgingCluster cluster;
    private final AgingGroup group;
    private final Testbed bed;
    private final Moves moves;

    LostMajority(AgingCluster cluster, AgingGroup group) {
        this.cluster = cluster;
        this.group = group;
        bed = cluster.bed;
        moves = new Moves(cluster);
    }

    void run() throws IOException {
        moves.grow(group);
        AgingHost survivor = moves.anyVoter(group);
        if (bed.chance.once(4)) {
            rollBack(survivor);
        }
        recoverOn(survivor);
        List<Step> steps = List.of(() -> change(() -> moves.grow(group)),
                () -> change(() -> moves.move(group)),
                () -> cluster.fail(bed.chance.oneOf(members())),
                () -> cluster.bringBack(bed.chance.oneOf(members())),
                () -> recoverOn(bed.chance.oneOf(members())), this::bringOldMembersBack,
                this::emptyFencedMembers);
        for (int left = bed.chance.between(0, STEPS_MAX); left > 0; left--) {
            bed.chance.oneOf(steps).make();
            cluster.work();
        }
        cluster.bringAllBack();
        checkOneHistory();
        if (bed.chance.once(2)) { // Only now are all old members sure to be fenced.
            emptyFencedMembers();
            checkOneHistory();
        }
        chooseAmongRivals();
        for (AgingHost host : cluster.hosts(group.outdated())) {
            host.leave(group);
        }
        group.cleared();
    }

    /** The hosts that have any generation of the group. */
    private List<AgingHost> members() {
        return cluster.hosts.stream().filter(host -> host.groups().contains(group)).toList();
    }

    /** Gives the host a copy of its disk from an earlier run. A copy from the same run could go unnoticed (recovery.md). */
    private void rollBack(AgingHost host) throws IOException {
        moves.growAround(host);
        MemoryDisk copy = host.machine.disk().afterCrash();
        host.restart();
        cluster.settle();
        host.replaceDisk(copy);
    }

    private void recoverOn(AgingHost survivor) throws IOException {
        // Hosts without the group can pass the news on, unless they fail too.
        (bed.chance.once(2) ? members() : cluster.hosts).stream().filter(host -> host != survivor)
                .forEach(cluster::fail);
        cluster.bringBack(survivor);
        if (survivor.machine.started(group).isPresent()
                && maybeRecover(survivor, survivor.started(group).sum().get())
                && !group.mayHaveRivals()) {
            cluster.settle(group);
        }
    }

    /** Returns whether {@code survivor} has got a plan. The new generation must have the writes in {@code kept}. */
    private boolean maybeRecover(AgingHost survivor, Journal.Sum kept) throws IOException {
        Optional<RecoveryPlan> plan = plan(survivor.started(group).node());
        if (plan.isPresent()) {
            survivor.machine.stop(group);
            survivor.machine.host().recover(plan.get());
            group.recoveredOn(survivor.id, plan.get().generation(), kept);
            bed.tell("host " + survivor.id + " has recovered " + group);
            survivor.start(group);
        }
        return plan.isPresent();
    }

    /** If rival recoveries have stopped each other, the operator keeps the later one. */
    private void chooseAmongRivals() throws IOException {
        for (AgingHost host : cluster.hosts(group.voters)) {
            if (host.machine.member(group).isEmpty()
                    && maybeRecover(host, group.history().seen())) {
                return;
            }
        }
    }

    private Optional<RecoveryPlan> plan(RaftNode<?> node) {
        return bed.result(node.planRecovery().thenApply(Optional::of).exceptionally(refused -> {
            bed.tell("no plan: " + refused.getMessage());
            return Optional.empty();
        }));
    }

    private void change(Step change) throws IOException {
        if (!group.mayHaveRivals()
                && cluster.hosts(group.voters).stream().allMatch(cluster::isReachable)) {
            change.make();
        }
    }

    private void bringOldMembersBack() throws IOException {
        for (AgingHost host : cluster.hosts(group.outdated())) {
            cluster.bringBack(host);
        }
        checkOneHistory();
    }

    /** The operator destroys the group where it has stopped, but forgets to change the configuration. */
    private void emptyFencedMembers() throws IOException {
        for (AgingHost host : cluster.hosts(group.outdated())) {
            if (host.machine.isUp() && host.machine.member(group).isEmpty()) {
                host.machine.destroy(group);
                host.restart();
            }
        }
    }

    /** An old member that reaches any member of the valid generation must not acknowledge writes. */
    private void checkOneHistory() {
        if (cluster.hosts(group.voters).stream().noneMatch(cluster::isReachable)) {
            return;
        }
        bed.time.runFor(FENCED_WITHIN);
        for (AgingHost host : cluster.hosts(group.outdated())) {
            if (host.machine.member(group)
                    .filter(member -> bed.result(member.write(group.nextCommand())))
                    .isPresent()) {
                throw new BrokenPromise("a group has one history", "host " + host.id
                        + " acknowledges a write beside " + cluster.describe(group));
            }
        }
    }
}
