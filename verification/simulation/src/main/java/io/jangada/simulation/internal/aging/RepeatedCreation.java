// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raftnode.GroupProblem;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A part of a {@link LongRun}: the operator creates a group of three, rolls that back on one founder, and repeats it. */
record RepeatedCreation(AgingCluster cluster, AgingGroup group) {
    private static final Duration REPORTS_WITHIN = Duration.ofSeconds(5);

    void run() throws IOException {
        List<AgingHost> founders = cluster.bed.chance.shuffled(cluster.hosts(group.founders));
        AgingHost host = founders.getFirst();
        List<AgingHost> others = founders.subList(1, founders.size());
        host.found(group);
        if (cluster.bed.chance.once(2)) {
            beforeAnElection(host, others);
        } else {
            afterAnElection(host, others);
        }
    }

    /* The first write needs the vote of the host. */
    private void beforeAnElection(AgingHost host, List<AgingHost> others) throws IOException {
        cluster.work();
        repeatOn(host);
        for (AgingHost other : others) {
            other.found(group);
            cluster.commit(group, group.nextCommand());
        }
    }

    private void afterAnElection(AgingHost host, List<AgingHost> others) throws IOException {
        for (AgingHost other : others) {
            other.found(group);
        }
        cluster.settle(group);
        repeatOn(host);
        cluster.bed.time.runFor(REPORTS_WITHIN);
        if (host.machine.member(group).stream()
                .noneMatch(member -> member.problems().contains(GroupProblem.OUTNUMBERED))) {
            throw new BrokenPromise("a repeated creation works or says why",
                    cluster.describe(group));
        }
        host.leave(group);
        host.joinAlone(group);
    }

    private void repeatOn(AgingHost host) throws IOException {
        host.leave(group);
        if (cluster.bed.chance.once(2)) {
            host.restart();
        }
        cluster.bed.tell("host " + host.id + " repeats the creation of " + group);
        host.found(group);
    }
}
