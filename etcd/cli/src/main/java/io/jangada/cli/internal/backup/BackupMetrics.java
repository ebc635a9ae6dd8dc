// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.backup.run.BackupSettings;
import io.jangada.backup.run.BackupStatus;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** The metrics of a running backup. They are timestamps, not ages, so a backup that hangs cannot look current. */
final class BackupMetrics {
    private static final String PREFIX = "jangada_backup_";

    private final PrometheusRegistry registry = new PrometheusRegistry();

    BackupMetrics(BackupStatus status, BackupSettings settings) {
        seconds("restorable_timestamp", "Latest restorable time; 0 if unknown.",
                () -> status.restorable().getTimeMillis());
        gauge("restorable_revision", "Latest restorable revision.",
                () -> (double) status.restorable().getRevision());
        gauge("restorable_chain",
                "Number of the backup chain (one unbroken history) that holds the latest restorable revision.",
                () -> (double) status.restorable().getChain());
        seconds("segment_timestamp",
                "The time of the newest incremental backup file; 0 if none is known.",
                () -> status.lastSegment().getTimeMillis());
        seconds("snapshot_timestamp", "The time of the newest snapshot; 0 if none is known.",
                status::snapshotMillis);
        seconds("oldest_restorable_timestamp", "Oldest restorable time; 0 if unknown.",
                status::oldestMillis);
        gauge("incomplete_chains",
                "Number of chains in the backup that are missing revisions within the retention period. A chain is"
                        + " a series of snapshots and the revisions between them.",
                () -> (double) status.incompleteChainCount());
        seconds("keep", "The backup retention period in effect; 0 if unknown.", status::keepMillis);
        seconds("max_lag", "The value of --max-lag.", settings.lagMax()::toMillis);
        seconds("snapshot_interval", "The value of --snapshot-interval.",
                settings.snapshotInterval()::toMillis);
        counter("failures",
                "Errors in reading from the cluster or in using the backup destination.",
                status::failureCount);
        counter("gaps",
                "Number of times that this process could not continue from the last backed-up revision, and had to"
                        + " start over with a full snapshot. A restart of all members counts too.",
                status::gapCount);
    }

    /** Thread-safe. */
    PrometheusRegistry registry() {
        return registry;
    }

    private void seconds(String name, String help, LongSupplier millis) {
        gauge(name + "_seconds", help, () -> millis.getAsLong() / 1e3);
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder().name(PREFIX + name).help(help)
                .callback(gauge -> gauge.call(value.getAsDouble())).register(registry);
    }

    private void counter(String name, String help, LongSupplier count) {
        CounterWithCallback.builder().name(PREFIX + name + "_total").help(help)
                .callback(counter -> counter.call((double) count.getAsLong())).register(registry);
    }
}
