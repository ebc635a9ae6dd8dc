// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.simulation.internal.hosts.SimGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the {@link Operator} wants of one generation of a group, and what it has seen of it. */
public final class OperatedGroup extends SimGroup {
    /** A change of members that the operator repeats until it is done. Afterwards, {@code leaving} gives the group up; 0 for no host. */
    record Change(String name, Function<Membership, CompletableFuture<ChangeResult>> call,
            long leaving) {}

    final Map<Long, Integer> priorities;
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

    public OperatedGroup(OperatedCluster cluster, long number, int generation, List<Long> founders,
            Map<Long, Integer> priorities) {
        super(cluster.sim, number, generation, founders,
                Settings.inMemory(config -> config.proposalTimeout(DEFAULT_PROPOSAL_TIMEOUT)));
        this.priorities = priorities;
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
}
