// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The hosts and groups of a {@link LongRun}, and the clients that write to them. */
final class AgingCluster {
    private static final int HOST_COUNT = 5;
    private static final Duration PAUSE_MAX = Duration.ofSeconds(4);

    final Testbed bed;
    final SimCluster sim;
    final List<AgingHost> hosts;
    final List<AgingGroup> groups = new ArrayList<>();

    AgingCluster(Testbed bed) {
        this.bed = bed;
        sim = new SimCluster(bed, HOST_COUNT);
        hosts = sim.ids.stream().map(id -> new AgingHost(id, sim)).toList();
    }

    List<AgingHost> hosts(Collection<Long> ids) {
        return hosts.stream().filter(host -> ids.contains(host.id)).toList();
    }

    boolean isReachable(AgingHost host) {
        return host.machine.isUp() && !sim.links.isPartitioned(host.id);
    }

    void fail(AgingHost host) {
        sim.fail(host.id);
    }

    void bringBack(AgingHost host) throws IOException {
        sim.links.reconnect(host.id);
        host.open();
    }

    /** Brings the missing hosts back one by one, in any order. */
    void bringAllBack() throws IOException {
        for (AgingHost host : bed.chance.shuffled(hosts)) {
            if (!isReachable(host)) {
                bringBack(host);
                work();
            }
        }
    }

    /** Writes at each member that believes that it leads, and lets some time pass. */
    void work() {
        groups.stream().flatMap(sim::leaders).toList().forEach(SimMember::write);
        bed.time.runFor(bed.chance.span(Duration.ZERO, PAUSE_MAX));
        groups.forEach(this::checkVoters);
    }

    /** Retries {@code command} until the valid generation acknowledges it. */
    void commit(AgingGroup group, Bytes command) {
        bed.await("an old group serves",
                () -> leader(group).filter(member -> bed.result(member.write(command))).isPresent(),
                () -> describe(group));
    }

    Optional<SimMember> leader(AgingGroup group) {
        return sim.leaders(group).filter(member -> group.voters.contains(member.machine().id))
                .findFirst();
    }

    private void checkVoters(AgingGroup group) {
        for (AgingHost host : hosts(group.voters)) {
            if (host.machine.member(group).filter(member -> member.status().votes()).isPresent()
                    && lacksEntries(host, group)) {
                throw new BrokenPromise("a voter has what it has acknowledged",
                        "after " + group.held + ": " + describe(group));
            }
        }
    }

    /** Checks the groups whose only voter is {@code host}, which has just started on a sound disk. */
    void checkLastCopies(AgingHost host) {
        for (AgingGroup group : host.groups()) {
            if (group.voters.size() == 1 && lacksEntries(host, group)) {
                throw new BrokenPromise("a host keeps the last copy",
                        "after " + group.held + ": " + describe(group));
            }
        }
    }

    private static boolean lacksEntries(AgingHost host, AgingGroup group) {
        return host.started(group).status().last().index() < group.held.getOrDefault(host.id, 0L);
    }

    /** Brings all hosts back, and waits until each group is whole. */
    void settle() throws IOException {
        bringAllBack();
        groups.forEach(this::settle);
    }

    /** Waits until all voters of {@code group} vote, and have all its writes and a new one. */
    void settle(AgingGroup group) {
        commit(group, group.nextCommand());
        List<AgingHost> voters = hosts(group.voters);
        bed.await("an old group serves",
                () -> voters.stream().allMatch(host -> isWhole(host, group)),
                () -> describe(group));
        voters.forEach(
                host -> group.held.put(host.id,
                        host.machine.member(group).orElseThrow().status().applied()));
        bed.time.runFor(Duration.ofMillis(10)); // A member may apply an entry before it has stored it.
    }

    private static boolean isWhole(AgingHost host, AgingGroup group) {
        return host.machine.member(group).map(SimMember::status).filter(RaftStatus::votes)
                .map(RaftStatus::confState)
                .filter(conf -> !conf.isJoint() && conf.learners().isEmpty()
                        && group.voters.equals(new TreeSet<>(conf.voters())))
                .isPresent()
                && host.started(group).sum().get().count() >= group.history().seen().count();
    }

    String describe(AgingGroup group) {
        return "founded on " + group.founders + ", " + sim.describe(group);
    }
}
