// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit on calls or bytes that groups share. One group may use all of it. Another group may then still take its equal part on top, up to
 * twice the limit in all. The last amount may exceed these bounds, so that a long message passes too. Thread-safe: one lock.
 */
public final class FairLimit {
    private final long max;
    private final Map<Long, Long> byGroup = new HashMap<>();
    private long used;

    public FairLimit(long max) {
        this.max = max;
    }

    /** Takes {@code amount} and returns true, unless the group has used up its part. */
    public synchronized boolean maybeTake(long group, long amount) {
        if (amount == 0) {
            return true;
        }
        long own = byGroup.getOrDefault(group, 0L);
        int groupCount = byGroup.size() + (own == 0 ? 1 : 0);
        if (used >= max && (own >= max / groupCount || used >= 2 * max)) {
            return false;
        }
        used += amount;
        byGroup.put(group, own + amount);
        return true;
    }

    public synchronized void release(long group, long amount) {
        used -= amount;
        byGroup.computeIfPresent(group, (_, own) -> own == amount ? null : own - amount);
    }
}
