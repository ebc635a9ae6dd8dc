// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.volumes;

import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimGroup;
import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A run in which an operator makes ordinary mistakes with volumes. A trial run comes first, and leaves the files of a second history. Then
 * each step starts some hosts on empty or foreign volumes, and ends with the right ones.
 *
 * <p>No member may serve anything but the group's history, and no host may delete what could be a last copy. The run leaves out only what no
 * host can notice; each step says what that is.
 */
public final class VolumeRun {
    /** This seed and the later ones, up to those of the server run, consist of only this run. */
    public static final long ALONE_SEED = 3_000_000_000_000L;

    private static final String NEW_GROUP_SERVES = "a new group serves";
    private static final int SECONDS_PER_STEP = 6;
    private static final int ELECTION_TICKS = 5;
    private static final Duration MISTAKE_MAX = Duration.ofSeconds(5);
    private static final Set<Volume> ALL = EnumSet.allOf(Volume.class);
    private static final Set<Volume> DIRECTORIES = EnumSet.of(Volume.LOG, Volume.HOST);
    private static final List<Set<Volume>> PARTS = List.of(ALL, DIRECTORIES, EnumSet.of(Volume.LOG),
            EnumSet.of(Volume.HOST), EnumSet.of(Volume.DATABASE));

    private final Testbed bed;
    private final Chance chance;
    private final SimCluster cluster;
    private final List<MountingHost> hosts;
    private final VolumeChecks checks;
    private final SimGroup.Settings settings;
    private final SimGroup group;
    /** The history whose volumes the hosts have kept as a stranger's. */
    private SimGroup other;

    public VolumeRun(long seed, Trace trace) {
        bed = new Testbed(seed % ALONE_SEED, "volumes", trace);
        chance = bed.chance;
        cluster = new SimCluster(bed, chance.oneOf(List.of(1, 1, 3, 3, 3, 5)));
        hosts = cluster.ids.stream().map(id -> new MountingHost(id, cluster)).toList();
        checks = new VolumeChecks(cluster, hosts);
        SimGroup.Storage storage = chance.oneOf(List.of(SimGroup.Storage.values()));
        long snapshotCount = chance.oneOf(List.of(5L, 30L, 100_000L));
        long catchUpEntries = chance.oneOf(List.of(2L, 5_000L));
        bed.tell("%s hosts, storage=%s snapshotCount=%s catchUpEntries=%s".formatted(hosts.size(),
                storage, snapshotCount, catchUpEntries));
        settings = new SimGroup.Settings(storage, 0, config -> config.snapshotCount(snapshotCount)
                .catchUpEntries(catchUpEntries).electionTimeoutTicks(ELECTION_TICKS));
        group = newGroup();
        other = group;
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= Seeds.FIRST_WITH_SHARDS && scenario.faults().contains(Fault.WIPE);
    }

    /** Makes one step for every six seconds of {@code span}. Returns the virtual time that the run took. */
    public Duration run(Duration span) {
        List<Step> steps = List.of(this::mountLate, this::mountLate, this::mountLate,
                this::mixHistories, this::mixHistories, this::copyBackupOver, this::foundAgain);
        try {
            runTrial();
            install();
            for (long step = 0; step < span.toSeconds() / SECONDS_PER_STEP; step++) {
                use(group);
                chance.oneOf(steps).make();
                checks.becomesWhole(VolumeChecks.SERVES_AGAIN, group);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return Duration.ofNanos(bed.nanos());
    }

    private SimGroup newGroup() {
        return new SimGroup(cluster, 1, 0, cluster.ids, settings);
    }

    /** Founds another history on empty volumes. Its restarts may raise its terms above those of the group. */
    private void runTrial() throws IOException {
        bed.tell("another history begins");
        other = newGroup();
        hosts.forEach(host -> host.run(other));
        for (int restarts = chance.between(0, 2); restarts >= 0; restarts--) {
            checks.serves(NEW_GROUP_SERVES, other);
            use(other);
            hosts.forEach(MountingHost::keepAsStranger);
            hosts.forEach(host -> host.run(other));
        }
    }

    /** Deletes the trial's data, but may forget one volume. Its host comes last, so the others may have begun without it. */
    private void install() throws IOException {
        hosts.forEach(host -> host.machine.wipe());
        MountingHost last = hosts.getLast();
        Volume leftover = chance.oneOf(List.of(Volume.DATABASE, Volume.DATABASE, Volume.HOST));
        if (hosts.size() > 1 && chance.once(2)) {
            last.takeFromStranger(EnumSet.of(leftover), group);
        }
        boolean declares = !last.hasRightVolumes() || chance.once(2);
        for (MountingHost host : hosts) {
            if (host == last && declares && chance.once(2)) {
                checks.call(group, MISTAKE_MAX);
            }
            host.install(group, declares);
        }
        // The files of a directory state may be a database that the operator wants to adopt. So the member keeps them, and asks.
        if (!last.hasRightVolumes() && leftover == Volume.DATABASE
                && settings.storage() == SimGroup.Storage.DIRECTORY) {
            checks.call(group, MISTAKE_MAX);
            last.machine.crash();
            bed.tell("the operator moves the database of " + last.machine + " away");
            leftover.clear(last.machine);
        }
        checks.becomesWhole(NEW_GROUP_SERVES, group);
    }

    /** Writes for a while, and lets some members take a snapshot in between. */
    private void use(SimGroup used) {
        checks.call(used, chance.span(Duration.ZERO, Duration.ofSeconds(2)));
        cluster.members(used).stream().filter(_ -> chance.once(2))
                .forEach(member -> bed.result(member.node().takeSnapshot()));
        checks.call(used, chance.span(Duration.ZERO, Duration.ofSeconds(2)));
    }

    /**
     * Starts one host, a majority or all hosts without some volumes, perhaps while the others are down. If no host is left that has any
     * trace of the group, a first start looks the same: see {@link #foundAgain}.
     */
    private void mountLate() throws IOException {
        List<MountingHost> late = some(chance.oneOf(List.of(1, majority(), hosts.size())));
        Set<Volume> volumes = chance.oneOf(PARTS);
        boolean leavesNoTrace = volumes.containsAll(DIRECTORIES)
                && (volumes.equals(ALL) || settings.storage() != SimGroup.Storage.DIRECTORY);
        if (late.size() == hosts.size() && leavesNoTrace) {
            volumes = EnumSet.of(Volume.LOG);
        }
        if (chance.once(2)) { // A power cut.
            hosts.forEach(host -> host.machine.crash());
        }
        for (MountingHost host : late) {
            host.unmount(volumes);
        }
        endure(late, !volumes.equals(Set.of(Volume.DATABASE)));
        remount(late);
    }

    /** Gives a minority, or the only voter, some volumes of the other history. */
    private void mixHistories() throws IOException {
        List<MountingHost> mixed = some(chance.between(1, Math.max(1, hosts.size() / 2)));
        List<Step> laterChecks = new ArrayList<>();
        for (MountingHost host : mixed) {
            Set<Volume> volumes = drawMix(host);
            SimGroup owner = volumes.contains(Volume.DATABASE) ? other : group;
            host.databaseWith(volumes, group).ifPresent(database -> laterChecks
                    .add(() -> checks.keepsData(host, owner, database.sum().count())));
            host.unmount(volumes);
            host.takeFromStranger(volumes, group);
        }
        endure(mixed, false);
        for (Step check : laterChecks) {
            check.make();
        }
        remount(mixed);
    }

    private Set<Volume> drawMix(MountingHost host) {
        Set<Volume> volumes = chance.oneOf(PARTS);
        if (volumes.equals(DIRECTORIES) && settings.storage().hasPosition()
                && host.databaseWith(volumes, group).isEmpty()) {
            volumes = ALL; // The other log would fill the empty database with its own history.
        }
        return isNoticeable(host, volumes) ? volumes : EnumSet.of(Volume.LOG);
    }

    /*
     * A database has only a term and an index, so it passes beside any log with that entry. And an only voter with both directories of the
     * other history is that history, unless its database contradicts them.
     */
    private boolean isNoticeable(MountingHost host, Set<Volume> volumes) {
        boolean splitsHistories = volumes.contains(Volume.LOG) != volumes.contains(Volume.DATABASE);
        return host.databaseWith(volumes, group).filter(_ -> splitsHistories)
                .map(database -> !host.logHasWith(volumes, group, database.at().last()))
                .orElse(hosts.size() > 1 || !volumes.containsAll(DIRECTORIES));
    }

    /** Lets a host have files of the other history, and copies a backup of its own directories over them. */
    private void copyBackupOver() throws IOException {
        MountingHost host = chance.oneOf(hosts);
        host.unmount(ALL);
        host.takeFromStranger(settings.storage().hasPosition()
                ? EnumSet.of(Volume.HOST)
                : EnumSet.of(Volume.HOST, Volume.DATABASE), group);
        host.copyBackupOver(settings.storage().hasPosition() ? ALL : DIRECTORIES);
        endure(List.of(host), true);
        if (hosts.size() > 1 || host.machine.member(group).isEmpty()) { // Otherwise only these files have the latest writes.
            remount(List.of(host));
        }
    }

    /**
     * All hosts start without any volume. No host can tell that from a first start, so a second history begins. The volumes return one by
     * one, and the second history must not replace them.
     */
    private void foundAgain() throws IOException {
        for (MountingHost host : hosts) {
            host.unmount(ALL);
        }
        runTrial();
        for (MountingHost host : chance.shuffled(hosts)) {
            host.remount(group);
            host.run(group);
            checks.call(other, chance.span(Duration.ZERO, MISTAKE_MAX.dividedBy(2)));
            checks.call(group, chance.span(Duration.ZERO, MISTAKE_MAX.dividedBy(2)));
        }
    }

    /**
     * Runs the hosts in {@code wrong}, and the others at once or later. A majority with the right volumes must serve. Without one, no host
     * may delete data if it {@code mayHaveLastCopy}.
     */
    private void endure(List<MountingHost> wrong, boolean mayHaveLastCopy) throws IOException {
        Map<MountingHost, Long> counts = new LinkedHashMap<>();
        for (MountingHost host : wrong) {
            counts.put(host, checks.storedCount(host, group));
            host.run(group);
        }
        checks.call(group, chance.span(Duration.ZERO, MISTAKE_MAX));
        if (chance.once(4)) {
            MountingHost host = chance.oneOf(wrong);
            host.machine.crash();
            host.run(group);
        }
        boolean hasMajority = hosts.size() - wrong.size() >= majority();
        if (hasMajority || chance.once(2)) {
            hosts.stream().filter(MountingHost::hasRightVolumes).forEach(host -> host.run(group));
        }
        checks.call(group, chance.span(Duration.ZERO, MISTAKE_MAX));
        if (hasMajority) {
            checks.serves("a healthy majority serves", group);
        } else if (mayHaveLastCopy) {
            for (Map.Entry<MountingHost, Long> before : counts.entrySet()) {
                checks.keepsData(before.getKey(), group, before.getValue());
            }
        }
    }

    /** Gives the hosts their volumes back, all at once or one by one. */
    private void remount(List<MountingHost> wrong) throws IOException {
        if (chance.once(2)) {
            wrong.forEach(host -> host.machine.crash());
        }
        for (MountingHost host : chance.shuffled(wrong)) {
            host.remount(group);
            host.run(group);
            checks.call(group, chance.span(Duration.ZERO, MISTAKE_MAX.dividedBy(2)));
        }
    }

    private List<MountingHost> some(int count) {
        return chance.shuffled(hosts).subList(0, count);
    }

    private int majority() {
        return hosts.size() / 2 + 1;
    }
}
