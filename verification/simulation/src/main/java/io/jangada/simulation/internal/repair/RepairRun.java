// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raftnode.GroupStart;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Testbed;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lets losses of data, outages and changes of members overlap on hosts of the library. Unlike a {@code LongRun}, it does not wait for a
 * repair before the next step.
 *
 * <p>The faults that it looks for need several particular steps in a row. Three things make that likely. Each seed leaves out most
 * kinds of steps (swarm testing). Most steps hit the same host. And many come right after an election or a change of members.
 */
public final class RepairRun {
    /** This seed and all later ones consist of only a repair run: that of the seed which is lower by this number. */
    public static final long ALONE_SEED = 2_000_000_000_000L;

    /** From this seed on, each fourth run has directory states. */
    static final long DIRECTORY_SEED = 1_000;
    private static final int HOSTS_MAX = 6;
    private static final int GROUPS_MAX = 3;
    private static final int GROWN_SIZE = 3;
    private static final int WEIGHT_MAX = 3;
    private static final int EVENTS_MAX = 6;
    private static final Duration PAUSE = Duration.ofMillis(1_600);
    /** Enough for a write that needs a distant host. */
    private static final Duration WRITE = Duration.ofMillis(150);
    /** Longer than the interval at which hosts store what they know of their peers. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(12);

    private final Testbed bed;
    private final Chance chance;
    private final RepairCluster cluster;
    private final RepairChecks checks;
    private final RepairLosses losses;
    private final List<Integer> groupSizes;
    /** The kinds of steps that change a host's data or a group's members in this run. */
    private final List<Step> changes;
    private final List<Step> steps;
    private RepairHost focus;

    public RepairRun(long seed, Trace trace) {
        bed = new Testbed(seed % ALONE_SEED, "repairs", trace);
        chance = bed.chance;
        cluster = new RepairCluster(bed, chance.between(3, HOSTS_MAX),
                seed % ALONE_SEED >= DIRECTORY_SEED && seed % 4 == 0
                        ? RepairGroup.States.DIRECTORIES
                        : RepairGroup.States.PLAIN);
        checks = new RepairChecks(cluster);
        losses = new RepairLosses(cluster);
        groupSizes = chance.oneOf(List.of(List.of(3), List.of(3), List.of(1, 3),
                List.of(1, 1, 1, 3), List.of(1, 2, 3, 4, 5)));
        focus = cluster.host(1);
        changes = drawChanges();
        steps = drawSteps();
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= Seeds.FIRST_WITH_SHARDS && scenario.faults().contains(Fault.WIPE);
    }

    /** Makes one step for each two seconds of {@code span}. Returns the virtual time that the run took. */
    public Duration run(Duration span) {
        try {
            begin();
            for (long step = 0; step < span.toSeconds() / 2; step++) {
                chance.oneOf(steps).make();
                pause();
            }
            checks.settle();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return Duration.ofNanos(bed.nanos());
    }

    private List<Step> drawChanges() {
        List<Step> all = List.of(this::relocate, this::relocate, this::switchMachines,
                this::switchMachines, () -> losses.copyOrRollBack(victim()));
        return chance.shuffled(all).subList(0, chance.between(1, 2));
    }

    private List<Step> drawSteps() {
        List<Step> drawn = new ArrayList<>(
                List.of(this::change, this::change, this::shiftOutage, checks::checkMajorities));
        for (Step often : List.<Step>of(this::shiftOutage, this::dependOnLaggard,
                this::dependOnLaggard, this::interruptChange)) {
            drawn.addAll(
                    Collections.nCopies(chance.once(2) ? chance.between(1, WEIGHT_MAX) : 0, often));
        }
        for (Step seldom : List.<Step>of(this::found, this::restart, this::blockApplyThread,
                () -> cluster.cutLink(victim()), this::editList, checks::planRecovery,
                this::transfer,
                this::repeatAddition, () -> losses.replace(victim()),
                () -> losses.mountDirectoryLate(victim()),
                () -> losses.mountStatesLate(victim()))) {
            drawn.addAll(Collections.nCopies(chance.once(3) ? chance.between(1, 2) : 0, seldom));
        }
        return drawn;
    }

    private void begin() throws IOException {
        if (chance.once(3)) {
            cluster.links.distance(victim().id, Duration.ofMillis(chance.between(5, 60)));
        }
        found();
        if (chance.between(1, HOSTS_MAX) < cluster.hosts.size()) {
            found();
        }
        if (chance.once(6)) { // Some founders are absent.
            shiftOutage();
            return;
        }
        checks.settle();
        for (RepairGroup group : cluster.groups()) {
            if (group.voters.size() == 1 && !chance.once(3)) {
                cluster.relocation(group).begin(hostsAroundFocus(GROWN_SIZE));
            }
        }
    }

    /** Lets no time pass, or the time up to one of the next events, or enough for an election and a write. */
    private void pause() throws IOException {
        if (chance.once(4)) {
            return;
        }
        if (chance.once(3)) {
            long eventCount = bed.eventCount() + chance.between(1, EVENTS_MAX);
            bed.time.runUntil(() -> bed.eventCount() >= eventCount, PAUSE.dividedBy(2));
            return;
        }
        cluster.pass(chance.once(40) ? LONG_PAUSE : PAUSE.minus(chance.span(Duration.ZERO, PAUSE)));
        cluster.groups().forEach(cluster::callLeaders);
        cluster.pass(RepairCluster.TURN.multipliedBy(chance.between(0, 4)));
    }

    private void change() throws IOException {
        chance.oneOf(changes).make();
    }

    /**
     * Lets one voter miss a write. It then returns while the voters that could inform it are away, except for the host in focus. Changes happen
     * before the write, after it, or both.
     */
    private void dependOnLaggard() throws IOException {
        RepairGroup group = anyGroup();
        for (RepairHost host : peersOfFocus(group)) {
            host.bringBack();
        }
        focus.bringBack();
        finishAndWrite(group);
        List<RepairHost> laggards = peersOfFocus(group).stream()
                .limit((group.voters.size() - 1) / 2).toList();
        laggards.forEach(this::fail);
        if (chance.once(2)) {
            change();
        }
        finishAndWrite(group);
        peersOfFocus(group).stream().filter(host -> !laggards.contains(host)).forEach(this::fail);
        if (!chance.once(4)) {
            change();
        }
        for (RepairHost host : laggards) {
            host.bringBack();
        }
        cluster.pass(PAUSE);
        cluster.callLeaders(group);
        cluster.pass(WRITE);
        if (cluster.relocation(group).leftovers().stream().anyMatch(laggards::contains)) {
            checks.planRecovery();
        } else if (chance.once(2)) {
            checks.checkMajorities();
        }
    }

    private List<RepairHost> peersOfFocus(RepairGroup group) {
        return chance.shuffled(
                group.voters.stream().map(cluster::host).filter(host -> host != focus).toList());
    }

    /** Gives an election, a repair and a move some time to end, and writes. */
    private void finishAndWrite(RepairGroup group) throws IOException {
        cluster.passUntil(() -> cluster.relocation(group).isIdle() && !cluster.isCatchingUp(group)
                && cluster.leader(group)
                        .filter(leader -> cluster.host(leader.machine().id).isHealthy())
                        .isPresent(),
                PAUSE.multipliedBy(2));
        cluster.callLeaders(group);
        cluster.pass(WRITE);
    }

    /** Makes a change. As soon as the host in focus sees other members, it stops applying, and then restarts or suffers the next change. */
    private void interruptChange() throws IOException {
        change();
        Machine machine = focus.machine();
        machine.blockApplyThreadAfter(chance.between(1, 2));
        boolean isBlocked = cluster.passUntil(() -> !machine.works(), PAUSE);
        machine.blockApplyThreadAfter(0);
        if (isBlocked) {
            pause();
            chance.oneOf(List.<Step>of(this::restart, this::change, this::repeatAddition)).make();
        }
    }

    private void repeatAddition() {
        cluster.relocation(anyGroup()).repeatAddition();
    }

    /** Fails some healthy hosts, and brings most of the others back. So a member that lags often finds the best informed ones gone. */
    private void shiftOutage() throws IOException {
        List<RepairHost> away = cluster.hosts.stream()
                .filter(host -> !host.isHealthy() && !host.groups().isEmpty()).toList();
        chance.shuffled(cluster.hosts(anyGroup())).stream()
                .filter(host -> host.isHealthy() && (host != focus || chance.once(3)))
                .limit(chance.oneOf(List.of(0, 1, 1, 1, 1, 2))).toList().forEach(this::fail);
        for (RepairHost host : away) {
            if (!chance.once(4)) {
                host.bringBack();
            }
        }
    }

    private void fail(RepairHost host) {
        cluster.sim.fail(host.id);
    }

    private void restart() throws IOException {
        RepairHost host = victim();
        host.machine().crash();
        host.run();
    }

    private void blockApplyThread() {
        Machine machine = victim().machine();
        if (machine.works()) {
            machine.blockApplyThread();
        } else {
            machine.resume();
        }
    }

    private void switchMachines() throws IOException {
        RepairHost host = victim();
        if (host.replaced().isEmpty() || chance.once(4)) {
            losses.replace(host);
        } else {
            losses.undoReplacement(host);
        }
    }

    private void transfer() {
        RepairGroup group = anyGroup();
        long to = chance.oneOf(List.copyOf(group.voters));
        cluster.leader(group).ifPresent(leader -> bed.check(leader.node().transferLeadership(to),
                result -> bed.tell("  " + group + ", the transfer to " + to + ": " + result)));
    }

    private void found() throws IOException {
        List<Long> founders = hostsAroundFocus(chance.oneOf(groupSizes));
        if (cluster.groups().size() < GROUPS_MAX && losses.allowVoters(founders, founders)
                && founders.stream().map(cluster::host).noneMatch(RepairHost::isDamaged)) {
            cluster.found(founders);
        }
    }

    /** The host in focus, and either any others or those with the fewest groups. */
    private List<Long> hostsAroundFocus(int count) {
        boolean spreads = !chance.once(3);
        return chance.shuffled(cluster.hosts).stream()
                .sorted(Comparator.comparing((RepairHost host) -> host != focus)
                        .thenComparingInt(host -> spreads ? host.groups().size() : 0))
                .limit(count).map(host -> host.id).toList();
    }

    /** Moves a group back to its former hosts, or to any hosts, or away from its present ones. */
    private void relocate() throws IOException {
        RepairGroup group = anyGroup();
        Relocation relocation = cluster.relocation(group);
        if (!relocation.isIdle() || !group.founding.isEmpty()) {
            return;
        }
        boolean leaves = chance.once(3);
        Collection<Long> voters = chance.once(2) && !relocation.former().equals(group.voters)
                ? relocation.former()
                : chance.shuffled(cluster.hosts).stream().map(host -> host.id)
                        .sorted(Comparator.comparing(id -> leaves && group.voters.contains(id)))
                        .limit(chance.oneOf(groupSizes)).toList();
        if (group.voters.equals(new TreeSet<>(voters))
                || !losses.allowVoters(group.voters, voters)) {
            return;
        }
        if (!losses.allowMove(group, voters.size())) {
            checks.settle();
        }
        relocation.begin(voters);
        if (!group.joining.isEmpty() && !chance.once(4)) {
            focus = cluster.host(chance.oneOf(List.copyOf(group.joining)));
        }
    }

    /** Lets a voter's configuration name another host in place of a peer, as it would ahead of a planned move. */
    private void editList() {
        RepairGroup group = anyGroup();
        RepairHost host = victim();
        if (group.voters.contains(host.id) && group.founding.isEmpty() && !host.isDamaged()) {
            Set<Long> listed = new TreeSet<>(group.voters);
            listed.remove(chance.oneOf(List.copyOf(listed)));
            listed.add(host.id);
            listed.add(chance.oneOf(cluster.hosts).id);
            host.configure(group, chance.oneOf(List.of(GroupStart.values())), listed);
        }
    }

    private RepairHost victim() {
        return chance.once(6) ? chance.oneOf(cluster.hosts) : focus;
    }

    private RepairGroup anyGroup() {
        return chance.oneOf(cluster.groups());
    }
}
