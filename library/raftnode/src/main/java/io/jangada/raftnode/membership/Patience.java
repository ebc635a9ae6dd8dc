// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raftnode.state.MembershipView;

/** The time for which a step waits. It begins when the step first asks. Belongs to the node loop. */
final class Patience {
    private final long ticks;
    private long endTick = Long.MAX_VALUE;

    Patience(long ticks) {
        this.ticks = ticks;
    }

    boolean lasts(MembershipView view) {
        endTick = Math.min(endTick, view.nowTick() + ticks);
        return view.nowTick() < endTick;
    }

    /** Lets the time begin again with the next question. */
    void reset() {
        endTick = Long.MAX_VALUE;
    }
}
