// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.jangada.api.internal.StandbyRecord;
import io.jangada.server.internal.call.Audit;
import io.jangada.server.internal.call.Permit;
import io.jangada.server.internal.call.Timing;
import java.util.concurrent.CompletableFuture;

/** A member whose state a test sets. At first it refuses no call. */
public final class FakeMember implements MemberState {
    final Restrictions restrictions = new Restrictions();
    boolean hasLeader = true;
    boolean isLearner;
    boolean hasLoss;
    boolean checksPermissions;
    CompletableFuture<?> caughtUp = CompletableFuture.completedFuture(true);
    int readers;

    /** This member's front door, which measures no call. */
    public FrontDoor door(Permit.Source permits) {
        return new FrontDoor(this, permits, (_, _, _) -> Timing.NONE, Audit.Source.OFF,
                restrictions.streams());
    }

    @Override
    public boolean hasLeader() {
        return hasLeader;
    }

    @Override
    public boolean isLearner() {
        return isLearner;
    }

    @Override
    public boolean isCorrupt() {
        return restrictions.isCorrupt();
    }

    @Override
    public boolean hasLoss() {
        return hasLoss;
    }

    @Override
    public boolean isFenced() {
        return restrictions.isFenced();
    }

    @Override
    public StandbyRecord standby() {
        return restrictions.standby();
    }

    @Override
    public boolean checksPermissions() {
        return checksPermissions;
    }

    @Override
    public CompletableFuture<?> read() {
        readers++;
        return caughtUp;
    }
}
