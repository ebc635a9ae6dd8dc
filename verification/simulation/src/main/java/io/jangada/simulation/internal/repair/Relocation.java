// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.repair;

import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Membership;
import io.jangada.simulation.internal.hosts.Links;
import io.jangada.simulation.internal.hosts.SimMember;
import io.jangada.simulation.internal.kit.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings a {@link RepairGroup} to the voters that the operator wants, one change after the other, while faults go on. Each call goes to any
 * member, however far it lags, and is retried until the group shows its effect.
 */
final class Relocation {
    private static final Duration CATCH_UP = Duration.ofSeconds(3);
    private static final Duration RETRY = Duration.ofMillis(400);

    /** A move, or an addition or a removal if the other ID is 0. */
    private record Change(long leaving, long coming) {
        CompletableFuture<ChangeResult> call(Membership members, Links links) {
            if (coming == 0) {
                return members.remove(leaving);
            }
            return leaving == 0
                    ? members.addVoter(links.member(coming), CATCH_UP)
                    : members.move(leaving, links.member(coming), CATCH_UP);
        }

        Set<Long> after(Set<Long> voters) {
            return Stream.concat(voters.stream(), Stream.of(coming))
                    .filter(id -> id != 0 && id != leaving)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private record Call(SimMember caller, CompletableFuture<ChangeResult> result) {}

    private final RepairCluster cluster;
    private final Testbed bed;
    private final RepairGroup group;
    private final List<Call> calls = new ArrayList<>();
    private Set<Long> wanted;
    private Set<Long> former;
    private @Nullable Change change;
    private long retryNanos;
    private long finishedIndex;

    Relocation(RepairCluster cluster, RepairGroup group) {
        this.cluster = cluster;
        this.group = group;
        bed = cluster.bed;
        wanted = new TreeSet<>(group.voters);
        former = wanted;
    }

    boolean isIdle() {
        return wanted.equals(group.voters);
    }

    /** Whether {@code host} is about to become a voter, or to stay one. */
    boolean wants(RepairHost host) {
        return wanted.contains(host.id);
    }

    /** The voters before the last relocation. */
    Set<Long> former() {
        return former;
    }

    void begin(Collection<Long> voters) throws IOException {
        former = wanted;
        wanted = new TreeSet<>(voters);
        bed.tell(group + " is to move from " + former + " to " + wanted);
        for (RepairHost host : cluster.hosts) {
            if (former.contains(host.id) || wants(host)) {
                host.discardOldMachines();
                host.witnesses.clear(); // Hosts forget a peer that leaves.
            }
        }
        advance();
    }

    /** Makes the next call, if one is due. */
    void advance() throws IOException {
        calls.removeIf(
                call -> call.result().isDone()
                        || !cluster.sim.members(group).contains(call.caller()));
        if (isIdle() || !calls.isEmpty()) {
            return;
        }
        if (change == null) {
            change = prepare();
        }
        Change current = change;
        if (isInForce(current.after(group.voters))) {
            finish(current);
        } else if (bed.nanos() >= retryNanos) {
            retryNanos = bed.nanos() + RETRY.toNanos();
            call(current.toString(), members -> current.call(members, cluster.links));
        }
    }

    /* A voter that has failed leaves first, because the group may be unable to spare another. */
    private Change prepare() throws IOException {
        long leaving = group.voters.stream().filter(id -> !wanted.contains(id))
                .min(Comparator.comparing(id -> cluster.host(id).isHealthy())).orElse(0L);
        long coming = wanted.stream().filter(id -> !group.voters.contains(id)).findFirst()
                .orElse(0L);
        Change next = new Change(leaving, coming);
        if (coming != 0) {
            RepairHost host = cluster.host(coming);
            host.bringBack();
            if (host.groups().contains(group)) {
                host.leave(group);
            }
            host.configure(group, GroupStart.JOIN, bed.chance.oneOf(
                    List.of(Set.of(coming), wanted, new Change(0, coming).after(group.voters))));
            group.joining.add(coming);
            host.run();
        }
        retryNanos = 0;
        return next;
    }

    /* The index rules out a deposed leader, which may have the same voters from an earlier time. */
    private boolean isInForce(Set<Long> voters) {
        return cluster.leader(group).map(SimMember::status)
                .filter(status -> status.applied() > finishedIndex && !status.confState().isJoint()
                        && status.confState().learners().isEmpty()
                        && voters.equals(new TreeSet<>(status.confState().voters())))
                .isPresent();
    }

    private void finish(Change done) throws IOException {
        finishedIndex = cluster.leader(group).orElseThrow().status().applied();
        group.voters.addAll(done.after(group.voters));
        group.voters.remove(done.leaving());
        group.joining.remove(done.leaving());
        change = null;
        bed.tell(group + " has the voters " + group.voters);
        if (done.leaving() != 0 && cluster.host(done.leaving()).isHealthy()
                && !bed.chance.once(4)) {
            RepairHost host = cluster.host(done.leaving());
            host.leave(group);
            if (host.groups().isEmpty() && bed.chance.once(2)) {
                host.machine().crash();
            }
        }
    }

    /** Adds a member that the group already has, as a program does that makes sure of its members. That must change nothing. */
    void repeatAddition() {
        List<Long> staying = group.voters.stream().filter(wanted::contains).toList();
        for (long id : bed.chance.shuffled(staying)) {
            call("addLearner " + id, members -> members.addLearner(cluster.links.member(id)));
        }
    }

    private void call(String name, Function<Membership, CompletableFuture<ChangeResult>> request) {
        List<SimMember> members = cluster.sim.members(group).stream()
                .filter(member -> !cluster.isUnaware(member, group)).toList();
        if (!members.isEmpty()) {
            SimMember caller = bed.chance.oneOf(members);
            Call call = new Call(caller, request.apply(caller.node().membership()));
            calls.add(call);
            bed.check(call.result(), result -> bed
                    .tell("  " + group + " on " + caller.machine() + ", " + name + ": " + result));
        }
    }

    /** The hosts that still have the group, although it has removed them. */
    List<RepairHost> leftovers() {
        return cluster.hosts(group).stream()
                .filter(host -> !group.voters.contains(host.id) && !wants(host)).toList();
    }

    void destroyLeftovers() throws IOException {
        for (RepairHost host : leftovers()) {
            host.leave(group);
        }
    }
}
