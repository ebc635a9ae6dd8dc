// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.internal.hosts.Links;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The hosts and groups of a {@link RepairRun} or a {@link SparseRun}, and the clients that call them. */
final class RepairCluster {
    /** Shorter than the round trip to a distant host, so that steady writes always keep that host behind. */
    static final Duration TURN = Duration.ofMillis(50);
    /** In this time, connected hosts exchange reports, and store each other's runs. */
    static final Duration REPORTED = Duration.ofMillis(1_500);

    final Testbed bed;
    final SimCluster sim;
    final Links links;
    final List<RepairHost> hosts;
    private final Map<RepairGroup, Relocation> groups = new LinkedHashMap<>();
    private final boolean writesSteadily;
    private final RepairGroup.States states;

    RepairCluster(Testbed bed, int hostCount, RepairGroup.States states) {
        this.states = states;
        this.bed = bed;
        sim = new SimCluster(bed, hostCount);
        links = sim.links;
        hosts = sim.ids.stream().map(id -> new RepairHost(id, sim)).toList();
        writesSteadily = bed.chance.once(5);
        bed.tell(hostCount + " hosts, with " + (writesSteadily ? "steady" : "few") + " writes");
    }

    RepairHost host(long id) {
        return hosts.get((int) id - 1);
    }

    /** The hosts that have {@code group}, also as a future or a former member. */
    List<RepairHost> hosts(RepairGroup group) {
        return hosts.stream().filter(host -> host.groups().contains(group)).toList();
    }

    List<RepairGroup> groups() {
        return List.copyOf(groups.keySet());
    }

    Relocation relocation(RepairGroup group) {
        return requireNonNull(groups.get(group));
    }

    /** Creates a group. A founder that is down or stalled begins it later. */
    void found(Collection<Long> founders) throws IOException {
        RepairGroup group = new RepairGroup(sim, groups.size() + 1L, founders, states);
        bed.tell(group + " begins");
        groups.put(group, new Relocation(this, group));
        for (long id : group.voters) {
            host(id).discardOldMachines();
            host(id).configure(group, GroupStart.NEW, group.voters);
            if (host(id).machine().works()) {
                host(id).run();
            }
        }
    }

    /** Cuts the link between {@code host} and one other host that has a group. */
    void cutLink(RepairHost host) {
        bed.chance.shuffled(hosts).stream()
                .filter(other -> other != host && !other.groups().isEmpty()).findFirst()
                .ifPresent(other -> links.cutLink(host.id, other.id));
    }

    Optional<SimMember> leader(RepairGroup group) {
        return sim.leaders(group).filter(member -> !isUnaware(member, group)).findFirst();
    }

    /* A sole founder begins its group again on an empty disk, and cannot notice that before a peer responds (recovery.md). */
    boolean isUnaware(SimMember member, RepairGroup group) {
        Machine machine = member.machine();
        RepairHost host = host(machine.id);
        return (host.isDamaged() || host.machine() != machine)
                && member.status().confState().voters().equals(List.of(machine.id))
                && !host.wasLeftBehind(machine, group);
    }

    /** Reads and writes at each member that believes that it leads, even on a replaced machine. */
    void callLeaders(RepairGroup group) {
        hosts.stream()
                .flatMap(host -> Stream.concat(Stream.of(host.machine()), host.replaced().stream()))
                .flatMap(machine -> machine.started(group).stream())
                .filter(member -> member.status().isLeader()).forEach(member -> {
                    if (isUnaware(member, group)) {
                        CompletableFuture<?> _ = member.node().propose(group.nextCommand());
                    } else {
                        member.read();
                        member.write();
                    }
                });
    }

    void pass(Duration span) throws IOException {
        passUntil(() -> false, span);
    }

    /** Lets time pass while the supervisors and the operator work. Checks {@code reached} once in each turn. */
    boolean passUntil(BooleanSupplier reached, Duration span) throws IOException {
        for (long turn = 0; turn <= span.dividedBy(TURN); turn++) {
            if (reached.getAsBoolean()) {
                return true;
            }
            attend();
            bed.time.runFor(TURN);
        }
        return false;
    }

    private void attend() throws IOException {
        for (RepairHost host : hosts) {
            host.supervise();
        }
        for (RepairGroup group : groups.keySet()) {
            group.founding.removeIf(id -> shows(id, group, status -> status.applied() > 1));
            group.joining.removeIf(id -> shows(id, group, RepairCluster::isVoter));
            relocation(group).advance();
            if (writesSteadily && isCatchingUp(group)) { // At other times they would only cost CPU time.
                leader(group).ifPresent(SimMember::write);
            }
        }
    }

    /** Whether a running member waits for its right to vote. */
    boolean isCatchingUp(RepairGroup group) {
        return !group.joining.isEmpty() || group.voters.stream()
                .anyMatch(id -> shows(id, group, status -> !isVoter(status)));
    }

    private boolean shows(long id, RepairGroup group, Predicate<RaftStatus> condition) {
        return host(id).member(group).map(SimMember::status).filter(condition).isPresent();
    }

    static boolean isVoter(RaftStatus status) {
        return status.votes() && status.confState().voters().contains(status.memberId());
    }
}
