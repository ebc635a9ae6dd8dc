// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import static java.util.Objects.requireNonNull;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.LeftBehindException;
import io.jangada.raftnode.Member;
import io.jangada.simulation.internal.hosts.Links;
import io.jangada.simulation.internal.hosts.Machine;
import io.jangada.simulation.internal.hosts.SimCluster;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One member ID of a {@link RepairRun}: its configuration, its machines, and the supervisor of its program. */
final class RepairHost {
    private static final int RESTARTS_MAX = 4;

    private record OnMachine(Machine machine, long group) {}

    final long id;
    /** The hosts that certainly remember this one, and so would notice an empty disk. */
    final Set<Long> witnesses = new TreeSet<>();
    private final Testbed bed;
    private final SimCluster cluster;
    private final Links links;
    /** By machine and group, how often the group has stopped with a {@link LeftBehindException}. */
    private final Map<OnMachine, Integer> leftBehindCounts = new HashMap<>();
    private final Map<RepairGroup, GroupConfig> configs = new LinkedHashMap<>();
    /** How often the supervisor restarts the program, before the operator follows the advice in a group's failure. */
    private final int restartsMax;
    private @Nullable Machine replaced;
    private @Nullable Machine copy;
    private boolean declaresNew;
    private boolean isDamaged;

    RepairHost(long id, SimCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        bed = cluster.bed;
        links = cluster.links;
        restartsMax = bed.chance.between(0, RESTARTS_MAX);
        declaresNew = bed.chance.once(2);
    }

    /** The machine that has this host's address. */
    Machine machine() {
        return cluster.machine(id);
    }

    /** The machine that had the address before. It may still run. */
    Optional<Machine> replaced() {
        return Optional.ofNullable(replaced);
    }

    Optional<Machine> copy() {
        return Optional.ofNullable(copy);
    }

    Machine emptyMachine() {
        return cluster.newMachine(id);
    }

    void takeCopy() {
        copy = emptyMachine();
        copy.copyFrom(machine());
    }

    /** Gives the address to {@code next}, and does not start it. */
    void switchTo(Machine next) {
        replaced().filter(old -> old != next).ifPresent(Machine::crash);
        if (next == copy) {
            copy = null;
        }
        replaced = machine();
        cluster.switchTo(next);
    }

    void discardOldMachines() {
        replaced().ifPresent(Machine::crash);
        replaced = null;
        copy = null;
    }

    /** Whether the host may have lost data since the cluster was last whole. */
    boolean isDamaged() {
        return isDamaged;
    }

    void damaged() {
        isDamaged = true;
        declareFutureGroups();
    }

    /** Lets the program call {@code declareNew} from now on. After a loss, a new group may otherwise wait for good. */
    void declareFutureGroups() {
        declaresNew = true;
    }

    void repaired() {
        isDamaged = false;
    }

    boolean isHealthy() {
        return machine().works() && !links.isPartitioned(id);
    }

    List<RepairGroup> groups() {
        return List.copyOf(configs.keySet());
    }

    /** The member of {@code group}, if it runs. */
    Optional<SimMember> member(RepairGroup group) {
        return machine().member(group);
    }

    boolean wasLeftBehind(Machine on, RepairGroup group) {
        return leftBehindCounts.containsKey(new OnMachine(on, group.number));
    }

    /** The members in the configuration of {@code group}. */
    List<Long> listed(RepairGroup group) {
        return requireNonNull(configs.get(group)).members().stream().map(Member::id).toList();
    }

    /** Sets the configuration for the next start of {@code group}. */
    void configure(RepairGroup group, GroupStart how, Collection<Long> members) {
        bed.tell("host " + id + " configures " + group + " as " + how + " " + members);
        configs.put(group, group.config(how, members));
    }

    /** Brings the member lists in all configurations up to date. */
    void listVoters() {
        for (RepairGroup group : groups()) {
            configure(group, requireNonNull(configs.get(group)).start(), group.voters);
        }
    }

    void leave(RepairGroup group) throws IOException {
        machine().destroy(group);
        configs.remove(group);
    }

    /** Ends a crash, a stall and a partition. */
    void bringBack() throws IOException {
        links.reconnect(id);
        run();
    }

    /** Starts or resumes the program, with all its groups. */
    void run() throws IOException {
        if (!machine().isUp()) {
            machine().open();
        }
        machine().resume();
        for (RepairGroup group : groups()) {
            if (machine().started(group).isEmpty()) {
                if (declaresNew && group.founding.contains(id)) {
                    bed.tell(machine() + " declares " + group + " new");
                    machine().host().declareNew(group.number);
                }
                machine().start(group, requireNonNull(configs.get(group)));
            }
        }
    }

    /** Responds to the failures of groups. */
    void supervise() throws IOException {
        for (RepairGroup group : groups()) {
            Optional<Throwable> failure = machine().started(group).map(SimMember::failure)
                    .filter(CompletableFuture::isDone).map(CompletableFuture::join);
            if (failure.isPresent() && machine().works()) {
                respond(group, failure.get());
            }
        }
    }

    private void respond(RepairGroup group, Throwable cause) throws IOException {
        String what = group + " has failed on " + machine() + ": " + cause;
        bed.tell(what);
        if (cause instanceof LeftBehindException) {
            if (!isDamaged) {
                throw new BrokenPromise("no healthy member stops", what);
            }
        } else if (!isDamaged || !(cause instanceof IOException)) {
            // A member stops with an IOException if its peers hear another process with its ID.
            throw new IllegalStateException(what, cause);
        }
        if (cause instanceof LeftBehindException && leftBehindCounts
                .merge(new OnMachine(machine(), group.number), 1, Integer::sum) > restartsMax) {
            machine().destroy(group);
            // A host that is still joining is no voter yet.
            configure(group, GroupStart.JOIN,
                    Stream.concat(group.voters.stream(), Stream.of(id)).distinct().toList());
        } else {
            machine().crash();
        }
        run();
    }
}
