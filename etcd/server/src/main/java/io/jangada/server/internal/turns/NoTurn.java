// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.turns;

import io.jangada.server.internal.scheduler.Lane;

/** Ends a read that needs a turn which is not free. The read drops all that it holds, waits for the turn, and begins again. */
public final class NoTurn extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Lane lane;
    private final long amount;

    NoTurn(Lane lane, long amount) {
        super(lane.name(), null, false, false);
        this.lane = lane;
        this.amount = amount;
    }

    public Lane lane() {
        return lane;
    }

    public long amount() {
        return amount;
    }
}
