// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.jangada.mvcc.CommitListener;
import io.jangada.mvcc.Event;
import io.jangada.mvcc.EventType;
import io.jangada.mvcc.RevisionEvents;
import io.jangada.raftnode.Clock;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.util.List;

/** The metrics of a member's store. The apply loop counts; any thread may read. */
public final class StoreMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final long NONE = Long.MIN_VALUE;

    private final Counter puts;
    private final Counter deletes;
    private final Counter txns;
    /** A gauge, as in etcd, since its name is not allowed for a counter. */
    private final Gauge putBytes;
    private final Counter leasesGranted;
    private final Counter leasesRevoked;
    private final Histogram commits;
    private final Histogram compactionSteps;
    private final Histogram compactions;
    private final Gauge lastCompaction;
    private final DoublingHistogram leaseTimes;
    /** The start of the current compaction's first step. Used by the apply loop only. */
    private long compactionBegunNanos = NONE;

    StoreMetrics(PrometheusRegistry registry) {
        puts = counter(registry, "etcd_mvcc_put_total", "Keys written.");
        deletes = counter(registry, "etcd_mvcc_delete_total", "Keys deleted.");
        txns = counter(registry, "etcd_mvcc_txn_total",
                "Revisions that changed more than one key.");
        putBytes = Gauge.builder().name("etcd_debugging_mvcc_total_put_size_in_bytes")
                .help("Key and value bytes written.").withoutExemplars()
                .register(registry);
        leasesGranted = counter(registry, "etcd_debugging_lease_granted_total",
                "Granted leases.");
        leasesRevoked = counter(registry, "etcd_debugging_lease_revoked_total",
                "Revoked or expired leases.");
        commits = histogram(registry, "etcd_disk_backend_commit_duration_seconds",
                "Time to write a batch of changes to the database.", 0.001, 14);
        compactionSteps = histogram(registry,
                "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
                "How long each compaction batch blocked the member from applying entries.", 1,
                12);
        compactions = histogram(registry,
                "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
                "Compaction duration, including pauses.", 100, 14);
        lastCompaction = Gauge.builder().name("etcd_debugging_mvcc_db_compaction_last")
                .help("Unix time when the last compaction finished; 0 if none since startup.")
                .withoutExemplars().register(registry);
        leaseTimes = DoublingHistogram.numbers(registry, "etcd_debugging_lease_ttl_total",
                "Lease TTLs in seconds.", 24);
    }

    private static Counter counter(PrometheusRegistry registry, String name, String help) {
        return Counter.builder().name(name).help(help).withoutExemplars().register(registry);
    }

    /** A histogram with etcd's buckets, whose bounds double. */
    private static Histogram histogram(PrometheusRegistry registry, String name, String help,
            double least, int buckets) {
        return Histogram.builder().name(name).help(help).classicOnly()
                .classicExponentialUpperBounds(least, 2, buckets).withoutExemplars()
                .register(registry);
    }

    /** A batch was written to the database in {@code nanos}. */
    public void committed(long nanos) {
        commits.observe(nanos / NANOS_PER_SECOND);
    }

    /** A listener that counts committed changes and passes them to {@code next}. */
    public CommitListener counting(CommitListener next) {
        return new CommitListener() {
            @Override
            public void committed(List<RevisionEvents> changes, long revision) {
                changes.forEach(StoreMetrics.this::count);
                next.committed(changes, revision);
            }

            @Override
            public void restored(long revision) {
                next.restored(revision);
            }
        };
    }

    private void count(RevisionEvents revision) {
        long putCount = 0;
        long bytes = 0;
        for (Event event : revision.events()) {
            if (event.type() == EventType.PUT) {
                putCount++;
                bytes += event.keyValue().key().size() + event.keyValue().value().size();
            }
        }
        puts.inc(putCount);
        putBytes.inc((double) bytes);
        deletes.inc(revision.events().size() - putCount);
        if (revision.events().size() > 1) {
            txns.inc();
        }
    }

    /** A lease with this TTL was granted. */
    public void leaseGranted(long ttlSeconds) {
        leasesGranted.inc();
        leaseTimes.of().observe(ttlSeconds);
    }

    /** A lease was revoked. */
    public void leaseRevoked() {
        leasesRevoked.inc();
    }

    /**
     * A step of a compaction has ended.
     *
     * @param begunNanos the time at which it began
     * @param clock for the current time
     * @param isLast whether it was the last step
     */
    public void compactionStep(long begunNanos, Clock clock, boolean isLast) {
        long now = clock.nanos();
        compactionSteps.observe((now - begunNanos) / NANOS_PER_MILLI);
        if (compactionBegunNanos == NONE) {
            compactionBegunNanos = begunNanos;
        }
        if (isLast) {
            compactions.observe((now - compactionBegunNanos) / NANOS_PER_MILLI);
            compactionBegunNanos = NONE;
            lastCompaction.set((double) InstantSource.system().instant().getEpochSecond());
        }
    }
}
