// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.raftnode.status.internal.Declaration;
import java.util.Collection;
import java.util.List;

/** What {@link AdminClient#declareNew} would do, and which hosts were asked. Immutable. */
public final class PlannedDeclaration {
    private final Declaration plan;

    PlannedDeclaration(Declaration own, Collection<Long> hosts) {
        plan = new Declaration(own.id(), own.generation(), own.founders(), own.waiting(),
                List.copyOf(hosts));
    }

    /** Confirms this plan in {@link AdminClient#declareNew}. It changes when a founder, or a host that is connected to one, restarts. */
    public String id() {
        return plan.id();
    }

    /** The generation that the founders have begun. */
    public int generation() {
        return plan.generation();
    }

    /** The first voters of the group. */
    public List<Long> founders() {
        return plan.founders();
    }

    /** The founders whose hosts have lost data, and that would vote without a repair. */
    public List<Long> waiting() {
        return plan.waiting();
    }

    /** The hosts that have answered. None has evidence that the group has had a leader. */
    public List<Long> hosts() {
        return plan.hosts();
    }

    @Override
    public String toString() {
        return plan.toString();
    }
}
