// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The leader's deadlines for leases. They are only advisory: a lease ends when its revocation is
 * applied.
 *
 * <p>Belongs to one loop. The caller passes the time, in nanoseconds of any clock that never goes
 * back. Until it is {@linkplain #promote promoted}, the lease clock has no deadlines and returns no
 * results.
 */
public final class LeaseClock {
    private final long retryNanos;
    private final Map<Long, Deadline> byId = new HashMap<>();
    private final NavigableSet<Deadline> byTime = new TreeSet<>();
    private boolean leading;

    private record Deadline(long nanos, long id, long ttlSeconds, boolean isExpired)
            implements
                Comparable<Deadline> {
        @Override
        public int compareTo(Deadline that) {
            int byNanos = Long.compare(nanos, that.nanos);
            return byNanos != 0 ? byNanos : Long.compareUnsigned(id, that.id);
        }
    }

    /**
     * Creates a clock that is not promoted yet.
     *
     * @param retryNanos the time after which an expired lease is reported again, if it still
     *     exists
     */
    public LeaseClock(long retryNanos) {
        if (retryNanos < 1) {
            throw new IllegalArgumentException(
                    "retryNanos is " + retryNanos + ", must be at least 1");
        }
        this.retryNanos = retryNanos;
    }

    /**
     * Restarts all leases. A new leader does this, because it does not know earlier renewals.
     *
     * @param extendNanos extra time for each lease, to make up for the time without a leader
     */
    public void promote(Collection<Lease> leases, long nowNanos, long extendNanos) {
        demote();
        leading = true;
        for (Lease lease : leases) {
            granted(lease.id(), lease.ttlSeconds(), nowNanos + extendNanos);
        }
    }

    /**
     * Extends all leases by {@code nanos}, except those that were reported as expired. This makes
     * up for a period in which this member could not receive renewals.
     */
    public void postpone(long nanos) {
        for (Deadline one : List.copyOf(byTime)) {
            if (!one.isExpired) {
                set(new Deadline(one.nanos + nanos, one.id, one.ttlSeconds, false));
            }
        }
    }

    /** Removes all deadlines. */
    public void demote() {
        leading = false;
        byId.clear();
        byTime.clear();
    }

    /** Whether this clock is promoted. */
    public boolean isLeading() {
        return leading;
    }

    /** Starts the deadline of a new lease. */
    public void granted(long id, long ttlSeconds, long nowNanos) {
        if (leading) {
            set(new Deadline(nowNanos + TimeUnit.SECONDS.toNanos(ttlSeconds), id, ttlSeconds,
                    false));
        }
    }

    /**
     * Lets a lease expire {@code remainingSeconds} after {@code fromNanos}, unless it expires
     * earlier anyway. A renewal still gives it its full time.
     */
    public void shorten(long id, long remainingSeconds, long fromNanos) {
        Deadline deadline = byId.get(id);
        long nanos = fromNanos + TimeUnit.SECONDS.toNanos(remainingSeconds);
        if (deadline != null && nanos < deadline.nanos) {
            set(new Deadline(nanos, id, deadline.ttlSeconds, deadline.isExpired));
        }
    }

    /** Removes the deadline of a revoked lease. */
    public void revoked(long id) {
        Deadline deadline = byId.remove(id);
        if (deadline != null) {
            byTime.remove(deadline);
        }
    }

    /** Lets a lease expire at once, so that it can no longer be renewed. Does nothing if it has expired already, or does not exist. */
    public void expire(long id, long nowNanos) {
        Deadline deadline = byId.get(id);
        if (deadline != null && !deadline.isExpired) {
            set(new Deadline(nowNanos, id, deadline.ttlSeconds, true));
        }
    }

    /**
     * Renews a lease.
     *
     * @return its time to live in seconds; empty if it does not exist or was reported as
     *     expired
     */
    public OptionalLong renew(long id, long nowNanos) {
        Deadline deadline = byId.get(id);
        if (deadline == null || deadline.isExpired) {
            return OptionalLong.empty();
        }
        granted(id, deadline.ttlSeconds, nowNanos);
        return OptionalLong.of(deadline.ttlSeconds);
    }

    /** The nanoseconds until a lease expires, at least 0; empty if the lease does not exist. */
    public OptionalLong remainingNanos(long id, long nowNanos) {
        Deadline deadline = byId.get(id);
        if (deadline == null) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(deadline.isExpired ? 0 : Math.max(0, deadline.nanos - nowNanos));
    }

    /**
     * Returns expired leases, at most {@code countMax}, the longest overdue first. They can no
     * longer be renewed. They are returned again after a while, until they are revoked.
     */
    public List<Long> expired(long nowNanos, int countMax) {
        List<Long> ids = new ArrayList<>();
        while (ids.size() < countMax && !byTime.isEmpty() && byTime.first().nanos <= nowNanos) {
            Deadline due = byTime.first();
            ids.add(due.id);
            set(new Deadline(nowNanos + retryNanos, due.id, due.ttlSeconds, true));
        }
        return ids;
    }

    private void set(Deadline deadline) {
        revoked(deadline.id);
        byId.put(deadline.id, deadline);
        byTime.add(deadline);
    }
}
