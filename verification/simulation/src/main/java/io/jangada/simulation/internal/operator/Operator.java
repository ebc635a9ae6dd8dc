// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeRefusal;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Step;
import io.jangada.simulation.internal.kit.Trace;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Calls the library's API at random while faults last, and has the {@link OperatorChecks} made in between. Unlike the {@code Nemesis}, it
 * heals nothing before it checks.
 */
public final class Operator {
    /** The seeds between those with {@code Shards}. */
    public static final long FIRST_SEED = Seeds.FIRST_WITH_SHARDS + Seeds.STEP / 2;

    private static final int STEPS_PER_SECOND = 2;
    private static final int GROUPS_MAX = 7;
    /** These groups run on all hosts, and never change. So each host has several groups. */
    private static final int FIXED_COUNT = 2;
    private static final int VOTER_COUNT = 3;
    private static final int FAULTS_MAX = 2;
    private static final int BURST_WRITES = 120;
    private static final Duration CATCH_UP = Duration.ofSeconds(5);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(15);
    private static final Bytes LARGE = Bytes.wrap(new byte[SimCluster.COMMAND_BYTES_MAX]);

    private final Chance chance;
    private final OperatedCluster cluster;
    private final OperatorChecks checks;
    private final OperatorTypos typos;
    /** The first fixed group, like an application's directory of its groups. */
    private final OperatedGroup directory;

    public Operator(long seed, Trace trace) {
        cluster = new OperatedCluster(seed, trace);
        chance = cluster.bed.chance;
        checks = new OperatorChecks(cluster);
        directory = new OperatedGroup(cluster, 1, 0, cluster.sim.ids, Map.of());
        typos = new OperatorTypos(cluster, chance, directory);
    }

    public static boolean takesPart(Scenario scenario) {
        return scenario.seed() >= FIRST_SEED
                && (scenario.seed() - FIRST_SEED) % Seeds.STEP == 0
                && scenario.faults().contains(Fault.MEMBERSHIP);
    }

    /** Makes two steps for each second of {@code span}. They take much more virtual time than that. */
    public void run(Duration span) {
        List<Step> steps = List.of(this::harm, this::harm, this::repair, this::stopOrStart,
                this::changeMembers, this::changeMembers, this::changeMembers, this::create,
                this::close, this::moveToNewAddresses, this::replaceDisk, this::read, this::burst,
                this::mistype);
        try {
            cluster.add(directory);
            cluster.add(new OperatedGroup(cluster, FIXED_COUNT, 0, directory.founders, Map.of()));
            create();
            create();
            repairAll();
            for (long step = 0; step < STEPS_PER_SECOND * span.toSeconds(); step++) {
                chance.oneOf(steps).make();
                cluster.reconcile();
                if (chance.once(2)) { // Otherwise the next step comes before anybody has noticed this one.
                    cluster.bed.time.runFor(chance.span(Duration.ZERO, PAUSE_MAX));
                    cluster.groups().stream().filter(_ -> chance.once(2))
                            .forEach(group -> checks.serves(group, group.nextCommand()));
                }
            }
            repairAll();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void harm() {
        if (cluster.hosts().size() - sound().size() < FAULTS_MAX) {
            chance.oneOf(sound()).suffer(chance.oneOf(
                    List.copyOf(EnumSet.complementOf(EnumSet.of(OperatedHost.State.SOUND)))));
        }
    }

    private void close() {
        if (cluster.hosts().size() - sound().size() < FAULTS_MAX) {
            chance.oneOf(sound()).close();
        }
    }

    private void repair() throws IOException {
        for (OperatedHost host : cluster.hosts()) {
            if (host.state() != OperatedHost.State.SOUND && !chance.once(3)) {
                host.repair();
            }
        }
    }

    private void repairAll() throws IOException {
        cluster.groups().forEach(group -> group.stopped.clear());
        for (OperatedHost host : cluster.hosts()) {
            host.repair();
        }
        cluster.groups().forEach(group -> checks.serves(group, group.nextCommand()));
    }

    /** A change of members often follows, because a stopped member on a sound host is the easiest to overlook. */
    private void stopOrStart() throws IOException {
        OperatedGroup group = anyGroup();
        if (group.stopped.isEmpty()) {
            group.stopped.add(chance.oneOf(List.copyOf(group.hosts)));
        } else {
            group.stopped.clear();
        }
        cluster.bed.tell(group + " is stopped on " + group.stopped);
        cluster.reconcile();
        if (chance.once(2)) {
            cluster.bed.time.runFor(chance.span(Duration.ZERO, CATCH_UP));
            changeMembers(group);
        }
    }

    /** Begins a new group, or destroys one and uses its number again. */
    private void create() {
        List<Long> founders = new ArrayList<>(directory.founders);
        while (founders.size() > VOTER_COUNT) {
            founders.remove(chance.oneOf(founders));
        }
        Map<Long, Integer> priorities = Map.of(chance.oneOf(founders), chance.between(-1, 1));
        int count = cluster.groups().size();
        if (count == GROUPS_MAX || (count > FIXED_COUNT + 1 && chance.once(2))) {
            OperatedGroup old = anyGroup();
            if (founders.stream().noneMatch(id -> keepsJoining(cluster.host(id), old))) {
                cluster.add(new OperatedGroup(cluster, old.number, old.history().generation() + 1,
                        founders, priorities));
            }
        } else {
            cluster.add(new OperatedGroup(cluster, count + 1L, 0, founders, priorities));
        }
    }

    /* That member would join the next generation, and the operator would later destroy it as one of the old group. */
    private static boolean keepsJoining(OperatedHost host, OperatedGroup group) {
        return host.state() != OperatedHost.State.SOUND
                && host.node(group).filter(node -> node.status().applied() == 0).isPresent();
    }

    private void changeMembers() throws IOException {
        changeMembers(anyGroup());
    }

    private void changeMembers(OperatedGroup group) throws IOException {
        if (group.change == null) {
            group.change = plan(group);
            cluster.reconcile();
        }
        continueChange(group);
    }

    private OperatedGroup.@Nullable Change plan(OperatedGroup group) {
        long voter = chance.oneOf(group.voters());
        if (group.voters().size() >= VOTER_COUNT && chance.once(2)) {
            return new OperatedGroup.Change("the removal of " + voter,
                    members -> members.remove(voter), voter);
        }
        OperatedHost to = chance.oneOf(sound());
        if (!group.hosts.add(to.id)) {
            return null;
        }
        return group.voters().size() < VOTER_COUNT
                ? new OperatedGroup.Change("the addition of " + to.id,
                        members -> members.addVoter(typos.maybeWrong(to), CATCH_UP), 0)
                : new OperatedGroup.Change("the move from " + voter + " to " + to.id,
                        members -> members.move(voter, typos.maybeWrong(to), CATCH_UP), voter);
    }

    private void continueChange(OperatedGroup group) {
        OperatedGroup.Change change = group.change;
        Optional<RaftNode<Journal.Sum>> leader = cluster.leader(group);
        if (change == null || leader.isEmpty()) {
            return;
        }
        // A call that takes the majority may not end as done. But an entry of an earlier call may be older than the fault.
        RaftStatus before = leader.get().status();
        boolean mustKeepMajority = checks.hasMajority(group)
                && before.applied() == before.last().index() && !before.confState().isJoint();
        RaftNode<Journal.Sum> caller = chance.once(2)
                ? leader.get()
                : chance.oneOf(cluster.hosts().stream().flatMap(host -> host.node(group).stream())
                        .toList());
        ChangeResult result = cluster.bed.result(change.call().apply(caller.membership()),
                change.name());
        cluster.bed
                .tell(group + ", " + change.name() + " on host " + caller.status().memberId() + ": "
                        + result);
        if (mustKeepMajority) {
            checks.keepsMajority(group, change.name());
        }
        // An earlier call with an unknown result may have made the change.
        boolean wasMade = result instanceof ChangeResult.Refused refused
                && !refused.reason().mayRetry() && (change.leaving() == 0
                        ? refused.reason() == ChangeRefusal.ALREADY_THERE
                        : group.membership().lacks(change.leaving()));
        if (result instanceof ChangeResult.Done || wasMade) {
            group.hosts.remove(change.leaving());
            group.uncreated.remove(change.leaving());
            group.change = null;
        }
    }

    private void mistype() throws IOException {
        if (cluster.sim.links.locates()) {
            typos.mistype(anyGroup(), sound());
            checks.serves(directory, directory.nextCommand());
        }
    }

    /** One host or all sound ones restart at new addresses. A single host tells its new one by an update. */
    private void moveToNewAddresses() throws IOException {
        List<OperatedHost> moving = chance.once(2) ? sound() : List.of(chance.oneOf(sound()));
        moving.forEach(OperatedHost::close);
        moving.forEach(host -> cluster.sim.links.changeAddress(host.id));
        cluster.bed.tell("new addresses: " + moving.stream().map(OperatedHost::member).toList());
        for (OperatedHost host : moving) {
            host.repair();
        }
        if (moving.size() == 1 && checks.serves(directory, directory.nextCommand())) {
            cluster.leader(directory).ifPresent(leader -> cluster.bed.tell("the update: "
                    + cluster.bed.result(
                            leader.membership().update(moving.getFirst().member(), Bytes.EMPTY),
                            "an update")));
        }
    }

    /** A careful operator replaces a disk only while all groups can spare it, and waits for the repair. */
    private void replaceDisk() throws IOException {
        repairAll();
        cluster.groups().forEach(this::continueChange);
        cluster.reconcile();
        cluster.bed.time.runFor(CATCH_UP);
        OperatedHost host = chance.oneOf(cluster.hosts());
        List<OperatedGroup> its = cluster.groups().stream()
                .filter(group -> group.hosts.contains(host.id)).toList();
        if (its.stream().allMatch(group -> group.change == null && isWhole(group))) {
            host.wipe();
            host.repair();
            cluster.bed.time.runFor(PAUSE_MAX);
            its.stream().filter(group -> !isWhole(group)).findFirst().ifPresent(group -> {
                throw new BrokenPromise("a host with a new disk is repaired",
                        checks.describe(group));
            });
        }
    }

    private boolean isWhole(OperatedGroup group) {
        return group.voters().size() >= VOTER_COUNT && group.voters().containsAll(group.hosts)
                && group.voters().stream().allMatch(id -> cluster.host(id).node(group)
                        .filter(node -> node.status().votes()).isPresent());
    }

    private void read() {
        OperatedGroup group = chance.oneOf(cluster.groups());
        Consistency how = chance.oneOf(List.of(Consistency.LINEARIZABLE, Consistency.atLeast(1),
                Consistency.within(PAUSE_MAX)));
        cluster.bed.result(CompletableFuture.allOf(cluster.hosts().stream()
                .flatMap(host -> host.node(group).stream()).map(node -> node.read(how))
                .toArray(CompletableFuture<?>[]::new)), "a read of " + group + " (" + how + ")");
    }

    /** Writes several times the limit of a log. A leader without a majority gets writes too, which it cannot commit. */
    private void burst() throws IOException {
        cluster.bed.tell("a burst of writes");
        for (int i = 0; i < BURST_WRITES; i++) {
            OperatedGroup group = chance.once(2) ? directory : anyGroup();
            if (!checks.serves(group, LARGE)) {
                Optional<CompletableFuture<?>> _ = cluster.leader(group)
                        .map(leader -> leader.propose(LARGE));
            }
        }
        for (OperatedHost host : sound()) {
            checks.logKeepsItsBound(host);
        }
    }

    private List<OperatedHost> sound() {
        return cluster.hosts().stream().filter(host -> host.state() == OperatedHost.State.SOUND)
                .toList();
    }

    private OperatedGroup anyGroup() {
        return chance.oneOf(
                cluster.groups().stream().filter(group -> group.number > FIXED_COUNT).toList());
    }
}
