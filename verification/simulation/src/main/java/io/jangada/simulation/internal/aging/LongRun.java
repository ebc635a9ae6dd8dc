// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raft.model.Bytes;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.operator.Operator;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * The years of a cluster of the library's hosts, in a virtual time of its own. Groups leave their founders, every disk is replaced in turn,
 * and survivors recover in place. The cluster becomes whole after each step, so only its past can make the next step fail.
 */
public final class LongRun {
    /** The seeds after those with the {@link Operator}. */
    public static final long FIRST_SEED = Operator.FIRST_SEED + 1;

    private static final int SECONDS_PER_STEP = 2;
    private static final int GROUPS_MAX = 5;
    private static final int OUTAGES_MAX = 3;
    private static final int BALLAST_WRITES = 6 * AgingHost.LOG_BYTES_MAX
            / SimCluster.COMMAND_BYTES_MAX;
    /** A command that only fills the log. */
    private static final Bytes BALLAST = Bytes.wrap(new byte[SimCluster.COMMAND_BYTES_MAX]);

    private final Testbed bed;
    private final Chance chance;
    private final AgingCluster cluster;
    private final Moves moves;
    private long groupCount;
    private int newDiskCount;

    public LongRun(long seed, Trace trace) {
        bed = new Testbed(seed, "long run", trace);
        chance = bed.chance;
        cluster = new AgingCluster(bed);
        moves = new Moves(cluster);
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= FIRST_SEED
                && (scenario.seed() - FIRST_SEED) % Seeds.STEP == 0
                && scenario.faults().contains(Fault.WIPE);
    }

    /** Makes one step for every two seconds of {@code span}. */
    public void run(Duration span) {
        List<Step> steps = List.of(this::create, this::split, () -> moves.move(anyGroup()),
                () -> moves.leaveFounders(anyGroup()), () -> moves.leaveFounders(anyGroup()),
                this::shrink,
                this::replaceDisk, this::replaceDisk, this::replaceDisk, this::replaceDisk,
                this::outages, this::troubleDisk, this::troubleDisk,
                () -> new LostMajority(cluster, anyGroup()).run(),
                this::createTwice, () -> moves.moveAndReturn(anyGroup()));
        try {
            for (AgingHost host : cluster.hosts) {
                host.open();
            }
            found(cluster.hosts); // This group never changes, and keeps the hosts connected.
            create();
            create();
            cluster.settle();
            for (long step = 0; step < span.toSeconds() / SECONDS_PER_STEP; step++) {
                chance.oneOf(steps).make();
                cluster.settle();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void create() throws IOException {
        makeRoom();
        found(chance.shuffled(cluster.hosts).subList(0, chance.oneOf(List.of(1, 2, 3, 3))));
    }

    private void createTwice() throws IOException {
        makeRoom();
        new RepeatedCreation(cluster, add(chance.shuffled(cluster.hosts).stream()
                .limit(Moves.REPAIRING_VOTERS).map(host -> host.id).toList())).run();
    }

    private void found(List<AgingHost> founders) throws IOException {
        AgingGroup group = add(founders.stream().map(host -> host.id).toList());
        for (AgingHost host : founders) {
            host.found(group);
        }
    }

    private void split() throws IOException {
        makeRoom();
        AgingGroup parent = anyGroup();
        AgingGroup child = add(parent.voters);
        for (AgingHost host : cluster.hosts(child.founders)) {
            host.expect(child);
        }
        cluster.commit(parent, AgingHost.split(child));
        cluster.settle(parent);
        for (AgingHost host : cluster.hosts(child.founders)) {
            host.join(child);
        }
    }

    private AgingGroup add(Collection<Long> founders) {
        AgingGroup group = new AgingGroup(cluster.sim, ++groupCount, founders);
        bed.tell(group + " begins");
        cluster.groups.add(group);
        return group;
    }

    /** Destroys the youngest group if there are too many, so that the others grow old. */
    private void makeRoom() throws IOException {
        if (cluster.groups.size() == GROUPS_MAX) {
            AgingGroup group = cluster.groups.removeLast();
            for (AgingHost host : cluster.hosts(group.voters)) {
                host.leave(group);
            }
        }
    }

    private void shrink() throws IOException {
        moves.shrink(anyGroup(), chance.oneOf(List.of(1, 1, 2)));
    }

    private void replaceDisk() throws IOException {
        AgingHost host = cluster.hosts.get(newDiskCount++ % cluster.hosts.size());
        moves.growAround(host);
        List<AgingGroup> changed = host.groups().stream()
                .filter(group -> !host.strangers(group).isEmpty()).toList();
        if (!changed.isEmpty() && !chance.once(3)) { // Its configuration is then most likely to mislead the host.
            cluster.hosts(host.strangers(chance.oneOf(changed))).forEach(cluster::fail);
        } else {
            outages();
        }
        host.replaceDisk(MemoryDisk.withWindowsRules());
        cluster.bringBack(host);
        cluster.work();
        cluster.work();
        if (chance.once(3)) {
            outages();
        }
    }

    private void outages() throws IOException {
        for (int left = chance.between(0, OUTAGES_MAX); left > 0; left--) {
            AgingHost host = chance.oneOf(cluster.hosts);
            if (cluster.isReachable(host)) {
                cluster.fail(host);
            } else {
                cluster.bringBack(host);
            }
            cluster.work();
        }
    }

    /** Reads fail or a bit flips beside a stopped group. The log fills and the program restarts, in any order, until the fault passes. */
    private void troubleDisk() throws IOException {
        AgingGroup group = anyGroup();
        if (chance.once(3)) {
            moves.shrink(group, 1);
        }
        AgingHost host = moves.anyVoter(group);
        FlakyDisk disk = new FlakyDisk(host.machine);
        host.machine.stop(group);
        // Damage may cost a host its whole log, and a group of two cannot repair that (recovery.md).
        if (chance.once(2) || host.groups().stream().anyMatch(one -> one.voters.size() == 2)) {
            bed.tell("reads fail on host " + host.id + ", which has stopped " + group);
            disk.failReads();
        } else {
            bed.tell("a bit flips on host " + host.id + ", which has stopped " + group);
            disk.flipBit(group, chance);
        }
        List<Step> steps = List.of(this::fillLogs, host::restart, () -> {
            if (host.machine.isUp()) {
                host.machine.stop(group);
                host.start(group);
            }
        });
        for (Step step : chance.shuffled(steps).subList(0, chance.between(2, steps.size()))) {
            step.make();
            cluster.work();
        }
        host.machine.crash();
        disk.mend();
        host.open();
        cluster.checkLastCopies(host);
    }

    private void fillLogs() {
        bed.tell("the logs fill");
        for (int i = 0; i < BALLAST_WRITES; i++) {
            cluster.commit(cluster.groups.getFirst(), BALLAST);
        }
    }

    private AgingGroup anyGroup() {
        return chance.oneOf(cluster.groups.subList(1, cluster.groups.size()));
    }
}
