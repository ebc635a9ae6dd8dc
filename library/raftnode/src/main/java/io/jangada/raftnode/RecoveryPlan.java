// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.disaster.RecoveryPlanner;
import io.jangada.raftnode.protocol.internal.Generations;
import java.util.List;
import java.util.Set;

/** What a survivor would keep and lose if it {@linkplain RaftHost#recover recovered} its group. Immutable. */
public final class RecoveryPlan {
    private final RecoveryPlanner.Plan plan;

    RecoveryPlan(RecoveryPlanner.Plan plan) {
        this.plan = plan;
    }

    /** The number of the group. */
    public long group() {
        return plan.survivor().group().id();
    }

    /** The survivor's last entry. The group applies the whole log up to it, since any of these entries may have been acknowledged. */
    public EntryId last() {
        return plan.last();
    }

    /** The survivor's commit index. The group keeps every write up to it. The {@link #missing} members may have acknowledged later ones. */
    public long commit() {
        return plan.commit();
    }

    /** Whether the group keeps a command that it has acknowledged in its present generation: see {@link ProposalResult.Applied#id}. */
    public boolean keeps(EntryId applied) {
        return plan.keeps(applied);
    }

    /** The members that have not answered, do not run the group, or have lost data. The last may include the survivor. */
    public Set<Long> missing() {
        return plan.missing();
    }

    /** The {@linkplain HostedGroup#generation generation} of the group after the recovery. */
    public int generation() {
        return Generations.of(plan.first().term());
    }

    /**
     * The generations of other recoveries that this one gives up, with all their writes. Empty unless a {@link SupersededException} has stopped
     * this member.
     */
    public List<Integer> abandonedGenerations() {
        return plan.abandoned();
    }

    RecoveryPlanner.Plan plan() {
        return plan;
    }

    @Override
    public String toString() {
        return plan.toString();
    }
}
