// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import java.util.ArrayList;
import java.util.List;

/**
 * Limits the snapshots that a member sends, or receives, at once. A transfer may take hours. So a peer that has none gets a slot beyond the
 * limit, up to twice the limit in all. Thread-safe: one lock.
 */
final class TransferSlots {
    private final int countMax;
    /** The peer of each transfer. */
    private final List<Long> taken = new ArrayList<>();

    TransferSlots(int countMax) {
        this.countMax = countMax;
    }

    synchronized boolean maybeTake(long peer) {
        return taken.size() < (taken.contains(peer) ? countMax : 2L * countMax) && taken.add(peer);
    }

    synchronized void release(long peer) {
        taken.remove(Long.valueOf(peer));
    }
}
