// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.SpaceResponse;
import io.jangada.mvcc.MvccStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The open scans of a member. Each keeps a state of the store on the disk, so their number and their idle time have limits. Thread-safe: one
 * lock. A step runs without the lock, and owns its scan meanwhile.
 */
final class SpaceScans implements AutoCloseable {
    static final int SCANS_MAX = 8;
    static final Duration IDLE_MAX = Duration.ofMinutes(1);
    static final Duration STEP = Duration.ofMillis(100);

    private record Idle(SpaceScan scan, long sinceNanos) {}

    private final MvccStore store;
    private final long quotaBytes;
    private final LongSupplier nanos;
    private final Map<Long, Idle> idle = new HashMap<>();
    private int busyCount;
    private long lastId;
    private boolean isClosed;

    /** @param random keeps the IDs apart from those of other members, and of earlier starts */
    SpaceScans(MvccStore store, long quotaBytes, LongSupplier nanos, RandomGenerator random) {
        this.store = store;
        this.quotaBytes = quotaBytes;
        this.nanos = nanos;
        this.lastId = random.nextLong(Long.MAX_VALUE / 2);
    }

    /** Begins a scan, and returns its ID; empty if too many are open, or the member stops. Does not block. */
    synchronized Optional<Long> begin(ByteString prefix) {
        if (isClosed || idle.size() + busyCount >= SCANS_MAX) {
            return Optional.empty();
        }
        idle.put(++lastId, new Idle(new SpaceScan(store.view(), prefix), nanos.getAsLong()));
        return Optional.of(lastId);
    }

    /** Continues the scan {@code id} for one {@link #STEP}; empty if no such scan waits. Blocks. */
    Optional<SpaceResponse> step(long id) {
        SpaceScan scan = take(id);
        if (scan == null) {
            return Optional.empty();
        }
        boolean hasMore = false;
        try {
            long endNanos = nanos.getAsLong() + STEP.toNanos();
            SpaceResponse response = scan.step(() -> nanos.getAsLong() - endNanos < 0, quotaBytes)
                    .setScan(id).build();
            hasMore = !response.hasReport();
            return Optional.of(response);
        } finally {
            giveBack(id, scan, hasMore);
        }
    }

    private synchronized @Nullable SpaceScan take(long id) {
        Idle found = idle.remove(id);
        if (found == null) {
            return null;
        }
        busyCount++;
        return found.scan();
    }

    private synchronized void giveBack(long id, SpaceScan scan, boolean hasMore) {
        busyCount--;
        if (hasMore && !isClosed) {
            idle.put(id, new Idle(scan, nanos.getAsLong()));
        } else {
            scan.close();
        }
    }

    /** Closes the scans that nobody has continued for {@link #IDLE_MAX}. */
    synchronized void expire() {
        long nowNanos = nanos.getAsLong();
        Map.copyOf(idle).forEach((id, one) -> {
            if (nowNanos - one.sinceNanos() >= IDLE_MAX.toNanos()) {
                idle.remove(id);
                one.scan().close();
            }
        });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        idle.values().forEach(one -> one.scan().close());
        idle.clear();
    }
}
