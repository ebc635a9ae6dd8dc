// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import io.jangada.api.etcd.LeaseCheckpoint;
import io.jangada.mvcc.LeaseClock;
import io.jangada.raftnode.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Decides which leases need a checkpoint: those that have had no renewal and no checkpoint for an interval. So a lease that its client
 * renews more often causes no entries. Server loop.
 */
final class CheckpointSchedule {
    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    private final LeaseClock clock;
    private final Clock time;
    private final long intervalNanos;
    /**
     * For each lease, the time of its next checkpoint. All have the same interval, so the earliest
     * is first.
     */
    private final SequencedMap<Long, Long> dueNanos = new LinkedHashMap<>();

    /** A schedule for the deadlines of {@code clock}. With an {@code interval} of 0, no checkpoint is ever due. */
    CheckpointSchedule(LeaseClock clock, Clock time, Duration interval) {
        if (interval.isNegative()) {
            throw new IllegalArgumentException(
                    "the lease checkpoint interval is " + interval + ", must not be negative");
        }
        this.clock = clock;
        this.time = time;
        this.intervalNanos = interval.toNanos();
    }

    boolean isOn() {
        return intervalNanos > 0;
    }

    /** Begins a new interval for a lease. Drops the lease if it has no deadline, or ends within the interval. */
    void restart(long id) {
        if (!isOn()) {
            return;
        }
        if (remainingNanos(id) > intervalNanos) {
            dueNanos.putLast(id, time.nanos() + intervalNanos);
        } else {
            dueNanos.remove(id);
        }
    }

    boolean isAnyDue() {
        return !dueNanos.isEmpty() && isDue(dueNanos.firstEntry());
    }

    /** At most {@code countMax} checkpoints, the longest overdue first. Each stays due until its {@link #restart}. */
    List<LeaseCheckpoint> due(int countMax) {
        return dueNanos.entrySet().stream().takeWhile(this::isDue).limit(countMax)
                .map(lease -> checkpoint(lease.getKey())).toList();
    }

    private boolean isDue(Map.Entry<Long, Long> lease) {
        return time.nanos() - lease.getValue() >= 0;
    }

    /* Rounds up, so that no lease ends early. 0 would mean the full time. */
    private LeaseCheckpoint checkpoint(long id) {
        return LeaseCheckpoint.newBuilder().setID(id)
                .setRemainingTTL(Math.max(1, Math.ceilDiv(remainingNanos(id), SECOND_NANOS)))
                .build();
    }

    private long remainingNanos(long id) {
        return clock.remainingNanos(id, time.nanos()).orElse(0);
    }

    /** Makes all checkpoints due earlier by {@code nanos}. */
    void advance(long nanos) {
        dueNanos.replaceAll((_, due) -> due - nanos);
    }

    void clear() {
        dueNanos.clear();
    }
}
