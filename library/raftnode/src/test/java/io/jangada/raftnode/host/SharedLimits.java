// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.snapshots.SnapshotSlots;
import io.jangada.raftnode.storage.FairScheduler;

/** Lets a test use up what the groups of a host share. */
public final class SharedLimits {
    private SharedLimits() {}

    public static FairScheduler scheduler(RunningNode<?> node) {
        return node.host().disk().scheduler();
    }

    public static SnapshotSlots snapshotSlots(RunningNode<?> node) {
        return node.host().disk().snapshots().slots();
    }
}
