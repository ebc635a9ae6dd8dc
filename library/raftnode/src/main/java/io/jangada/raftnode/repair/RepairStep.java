// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

/** How far the repair of this member has come. The steps follow in this order; after a restart, the repair begins again. */
public enum RepairStep {
    /** The member changes no data, and takes no entries. All members may be in this state, so its data may be the last copy. */
    KEEPS_DATA,
    /** A quorum has committed the member's demotion. The member sets its old data aside. */
    SETS_ASIDE,
    /** The member's log is empty. Its state machine still has the old state, which nothing reads. */
    AWAITS_SNAPSHOT,
    /** The member has the leader's state, and takes its entries. */
    CATCHES_UP,
    /** The member has no loss. */
    NONE;

    /** Whether the member still has its old log. */
    public boolean hasOldLog() {
        return this == KEEPS_DATA || this == SETS_ASIDE;
    }
}
