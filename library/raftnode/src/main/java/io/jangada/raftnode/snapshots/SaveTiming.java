// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.state.ApplyHealth;
import io.jangada.raftnode.state.Group;
import java.util.List;

/**
 * Decides when a save that is due begins. A member applies nothing while it saves, and all members are due at about the same entry. So a
 * leader lets its followers go first: it serves during their saves, and can hand over during its own. Belongs to the node loop.
 */
final class SaveTiming {
    /** By then, the followers have reported a save that takes long. */
    private static final long REPORT_NANOS = 3L * ApplyHealth.STALL_CHECKS
            * ApplyHealth.CHECK_INTERVAL.toNanos();

    private final Group group;
    private boolean isDue;
    private long dueNanos;

    SaveTiming(Group group) {
        this.group = group;
    }

    /** Makes a save due after {@code delayNanos}, unless one is due. */
    void dueIn(long delayNanos) {
        if (!isDue) {
            isDue = true;
            dueNanos = group.nanos() + delayNanos;
        }
    }

    void clear() {
        isDue = false;
    }

    boolean isDue() {
        return isDue;
    }

    boolean mayBegin() {
        if (!isDue || group.nanos() - dueNanos < 0) {
            return false;
        }
        List<Long> successors = group.status().confState().voters().stream()
                .filter(voter -> voter != group.memberId() && group.health().counts(voter))
                .toList();
        return !group.leads() || successors.isEmpty()
                || (group.nanos() - dueNanos >= REPORT_NANOS
                        && successors.stream().anyMatch(group.health()::applies));
    }
}
