// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A run with few groups on many hosts of the library, so that most hosts have never met. As over TCP, a host dials only the peers that a
 * log or a configuration names, and those that have dialed it. Hosts are reinstalled, volumes are mounted late, and state machines open
 * slowly. No step loses data, and the cluster must become whole after each.
 */
public final class SparseRun {
    private static final int SECONDS_PER_STEP = 3;
    private static final int HOSTS_MIN = 7;
    private static final int HOSTS_MAX = 9;
    private static final int GROUPS_MAX = 4;
    /** With fewer than three voters, a group cannot repair one of them (recovery.md). */
    private static final List<Integer> GROUP_SIZES = List.of(3, 3, 3, 3, 3, 3, 4, 5);
    /** Short enough for a peer's proof of a loss to arrive within the 300 ms for which a starting member waits. */
    private static final int DISTANCE_MILLIS_MAX = 20;
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(2);

    private final Testbed bed;
    private final Chance chance;
    private final RepairCluster cluster;
    private final RepairChecks checks;
    private final Reinstalls reinstalls;
    private final LateMounts mounts;

    public SparseRun(long seed, Trace trace) {
        bed = new Testbed(seed, "sparse run", trace);
        chance = bed.chance;
        cluster = new RepairCluster(bed, chance.between(HOSTS_MIN, HOSTS_MAX),
                RepairGroup.States.SLOW_TO_OPEN);
        checks = new RepairChecks(cluster);
        reinstalls = new Reinstalls(cluster);
        mounts = new LateMounts(cluster, reinstalls);
    }

    /** Makes one step for every three seconds of {@code span}. */
    public void run(Duration span) {
        List<Step> steps = new ArrayList<>(
                List.of(this::found, this::move, this::move, this::move, this::interrupt));
        steps.addAll(Collections.nCopies(chance.between(0, 2), this::reinstall));
        steps.addAll(Collections.nCopies(chance.between(0, 3), () -> mounts.mount(anyGroup())));
        try {
            begin();
            for (long step = 0; step < span.toSeconds() / SECONDS_PER_STEP; step++) {
                chance.oneOf(steps).make();
                checks.settle();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void begin() throws IOException {
        if (chance.once(3)) {
            cluster.links.distance(chance.oneOf(cluster.hosts).id,
                    Duration.ofMillis(chance.between(1, DISTANCE_MILLIS_MAX)));
        }
        found();
        found();
        checks.settle();
    }

    /** Creates a group on the hosts with the fewest groups. */
    private void found() throws IOException {
        if (cluster.groups().size() == GROUPS_MAX) {
            return;
        }
        int voterCount = chance.oneOf(GROUP_SIZES);
        Set<Long> founders = new TreeSet<>();
        for (RepairHost host : chance.shuffled(cluster.hosts).stream()
                .sorted(Comparator.comparingInt(host -> host.groups().size())).toList()) {
            if (founders.size() < voterCount && reinstalls.mayJoin(host, founders)) {
                founders.add(host.id);
            }
        }
        cluster.found(founders);
    }

    /** Moves a member to a reinstalled host, or to any host. */
    private void move() throws IOException {
        RepairGroup group = anyGroup();
        Optional<RepairHost> to = destinations(group).filter(reinstalls::has).findFirst()
                .filter(_ -> !chance.once(4)).or(() -> destinations(group).findFirst());
        if (to.isPresent()) {
            move(group, chance.oneOf(cluster.hosts(group)), to.get());
        }
    }

    /** The hosts that may join {@code group}. Most often, those with the fewest groups come first, which keeps the groups apart. */
    private Stream<RepairHost> destinations(RepairGroup group) {
        boolean spreads = !chance.once(4);
        return chance.shuffled(cluster.hosts).stream().filter(host -> mayJoin(host, group))
                .sorted(Comparator.comparingInt(host -> spreads ? host.groups().size() : 0));
    }

    private boolean mayJoin(RepairHost host, RepairGroup group) {
        return !group.voters.contains(host.id) && reinstalls.mayJoin(host, group.voters);
    }

    /** Begins a move, which an outage may interrupt. */
    private void move(RepairGroup group, RepairHost from, RepairHost to) throws IOException {
        Set<Long> members = new TreeSet<>(group.voters);
        members.add(to.id);
        members.remove(from.id);
        cluster.relocation(group).begin(members);
        if (chance.once(4)) {
            interrupt();
        }
    }

    /** Moves all groups off a host, and gives it an empty disk. The host then often gets a group that it did not have. */
    private void reinstall() throws IOException {
        RepairHost host = reinstalls.next();
        List<RepairGroup> former = host.groups();
        for (RepairGroup group : former) {
            Optional<RepairHost> to = destinations(group).findFirst();
            if (to.isEmpty()) {
                return;
            }
            move(group, host, to.get());
            checks.settle();
        }
        reinstalls.reinstall(host);
        Optional<RepairGroup> next = chance.shuffled(cluster.groups()).stream()
                .filter(group -> !former.contains(group) && mayJoin(host, group)).findFirst();
        if (next.isPresent() && !chance.once(4)) {
            move(next.get(), chance.oneOf(cluster.hosts(next.get())), host);
        }
    }

    /** Crashes or partitions a host for a moment. */
    private void interrupt() throws IOException {
        cluster.pass(chance.span(Duration.ZERO, OUTAGE_MAX));
        RepairHost host = chance.oneOf(cluster.hosts(anyGroup()));
        if (chance.once(3)) {
            cluster.links.partition(host.id);
        } else {
            host.machine().crash();
        }
        cluster.pass(chance.span(Duration.ZERO, OUTAGE_MAX));
        cluster.groups().forEach(cluster::callLeaders);
        host.bringBack();
    }

    private RepairGroup anyGroup() {
        return chance.oneOf(cluster.groups());
    }
}
