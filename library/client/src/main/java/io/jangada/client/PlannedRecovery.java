// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.PlanSummary;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.RecoveryPlan;
import java.util.List;

/** The {@link RecoveryPlan} of another process: what {@link AdminClient#recover} would keep and lose. Immutable. */
public final class PlannedRecovery {
    private final String id;
    private final PlanSummary plan;

    PlannedRecovery(String id, PlanSummary plan) {
        this.id = id;
        this.plan = plan;
    }

    /** Confirms this plan in {@link AdminClient#recover}. It depends on the cluster, the group and all values of the plan. */
    public String id() {
        return id;
    }

    /** The survivor, which becomes the only member. */
    public long member() {
        return plan.member();
    }

    /** See {@link RecoveryPlan#generation}. */
    public int generation() {
        return plan.generation();
    }

    /** See {@link RecoveryPlan#commit}. */
    public long commit() {
        return plan.commit();
    }

    /** See {@link RecoveryPlan#last}. */
    public EntryId last() {
        return plan.last();
    }

    /** See {@link RecoveryPlan#missing}. */
    public List<Long> missing() {
        return plan.missing();
    }

    /** See {@link RecoveryPlan#abandonedGenerations}. */
    public List<Integer> abandonedGenerations() {
        return plan.abandonedGenerations();
    }

    @Override
    public String toString() {
        return id + " " + plan;
    }
}
