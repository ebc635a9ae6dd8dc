// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Membership;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Changes the voters of an {@link AgingGroup}. All of them must be reachable; the {@code Operator} covers changes during faults. */
record Moves(AgingCluster cluster) {
    /** With fewer voters, a group cannot repair one of them (recovery.md). */
    static final int REPAIRING_VOTERS = 3;
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    /** Adds voters until the group can repair one, or no host is free. */
    void grow(AgingGroup group) throws IOException {
        for (int count = group.voters.size(); count < REPAIRING_VOTERS; count++) {
            Optional<Long> to = recruit(group);
            if (to.isPresent()) {
                change(group,
                        members -> members.addVoter(cluster.sim.links.member(to.get()), CATCH_UP));
                cluster.settle(group);
            }
        }
    }

    /** Lets all groups of {@code host} grow, so that they can spare its disk. */
    void growAround(AgingHost host) throws IOException {
        for (AgingGroup group : host.groups()) {
            grow(group);
        }
    }

    /** Moves the members of all founders but one. */
    void leaveFounders(AgingGroup group) throws IOException {
        for (AgingHost founder : cluster.hosts(group.founders.subList(1, group.founders.size()))) {
            if (group.voters.contains(founder.id)) {
                move(group, founder);
            }
        }
    }

    void move(AgingGroup group) throws IOException {
        move(group, anyVoter(group));
    }

    /** Moves a voter away, and then one back to that host, which has destroyed the group. */
    void moveAndReturn(AgingGroup group) throws IOException {
        AgingHost home = anyVoter(group);
        move(group, home);
        if (!group.voters.contains(home.id)) {
            AgingHost from = anyVoter(group);
            cluster.bed.tell(group + " moves back to host " + home.id);
            enlist(group, home);
            change(group,
                    members -> members.move(from.id, cluster.sim.links.member(home.id), CATCH_UP));
            dismiss(group, from);
        }
    }

    private void move(AgingGroup group, AgingHost from) throws IOException {
        Optional<Long> to = recruit(group);
        if (to.isPresent()) {
            change(group,
                    members -> members.move(from.id, cluster.sim.links.member(to.get()), CATCH_UP));
            dismiss(group, from);
        }
    }

    void shrink(AgingGroup group, int voterCount) throws IOException {
        while (group.voters.size() > voterCount) {
            AgingHost from = anyVoter(group);
            change(group, members -> members.remove(from.id));
            dismiss(group, from);
        }
    }

    AgingHost anyVoter(AgingGroup group) {
        return cluster.bed.chance.oneOf(cluster.hosts(group.voters));
    }

    /** Starts the group on a free host. A founder returns only if no other host is free. */
    private Optional<Long> recruit(AgingGroup group) throws IOException {
        List<AgingHost> free = cluster.hosts.stream()
                .filter(host -> cluster.isReachable(host) && !host.groups().contains(group))
                .toList();
        if (free.isEmpty()) {
            return Optional.empty();
        }
        AgingHost host = cluster.bed.chance.shuffled(free).stream()
                .min(Comparator.comparing(one -> group.founders.contains(one.id))).orElseThrow();
        enlist(group, host);
        return Optional.of(host.id);
    }

    private void enlist(AgingGroup group, AgingHost host) throws IOException {
        cluster.bed.tell("host " + host.id + " joins " + group);
        group.voters.add(host.id);
        if (cluster.bed.chance.once(3)) {
            host.join(group);
        } else {
            host.joinAlone(group);
        }
    }

    private void dismiss(AgingGroup group, AgingHost host) throws IOException {
        group.voters.remove(host.id);
        group.held.remove(host.id);
        host.leave(group);
        cluster.settle(group);
    }

    /* An attempt with an unknown result may have made the change, and the next one is then refused. So the caller checks the voters. */
    private void change(AgingGroup group,
            Function<Membership, CompletableFuture<ChangeResult>> call) {
        Testbed bed = cluster.bed;
        bed.await("an old group serves",
                () -> cluster.leader(group)
                        .map(leader -> bed.result(call.apply(leader.node().membership())))
                        .filter(result -> result instanceof ChangeResult.Done
                                || (result instanceof ChangeResult.Refused refused
                                        && !refused.reason().mayRetry()))
                        .isPresent(),
                () -> "a change of " + cluster.describe(group));
    }
}
