// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the {@link Operator} wants of one generation of a group, and what it has seen of it. */
public final class OperatedGroup {
    /** A change of members that the operator repeats until it is done. Afterwards, {@code leaving} gives the group up; 0 for no host. */
    record Change(String name, Function<Membership, CompletableFuture<ChangeResult>> call,
            long leaving) {}

    final long number;
    final int generation;
    final Map<Long, Integer> priorities;
    final List<Long> founders;
    /** The founders that have not stored the group yet. */
    final Set<Long> uncreated;
    /** The hosts that must have the group. */
    final Set<Long> hosts;
    /** Those of them on which it must not run for now. */
    final Set<Long> stopped = new TreeSet<>();
    @Nullable
    Change change;
    /** By member, what the configurations of this group have in place of its address. */
    final Map<Long, Member> mistyped = new TreeMap<>();

    private AppliedMembership membership;
    private long acknowledgedCount;

    public OperatedGroup(long number, int generation, List<Long> founders,
            Map<Long, Integer> priorities) {
        this.number = number;
        this.generation = generation;
        this.priorities = priorities;
        this.founders = List.copyOf(founders);
        uncreated = new TreeSet<>(founders);
        hosts = new TreeSet<>(founders);
        membership = AppliedMembership.of(0, ConfState.ofVoters(founders));
    }

    /** The newest membership that any member has applied. */
    AppliedMembership membership() {
        return membership;
    }

    List<Long> voters() {
        return membership.confState().voters();
    }

    void applied(long index, ConfState confState) {
        if (index > membership.index()) {
            membership = AppliedMembership.of(index, confState);
        }
    }

    /** Checks the result of a write that began after the last acknowledged one. */
    void acknowledged(long count) {
        if (count <= acknowledgedCount) {
            throw new BrokenPromise("an operator loses no write", this + " counts " + count
                    + " writes after it had counted " + acknowledgedCount);
        }
        acknowledgedCount = count;
    }

    @Override
    public String toString() {
        return "group " + number + "/" + generation;
    }
}
