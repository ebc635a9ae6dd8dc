// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures calls by type of request, for the metrics that etcd has in addition to those by method. The time is from the call's first byte
 * to its last. Thread-safe.
 */
final class RequestTimes {
    private static final long MILLI_NANOS = 1_000_000;
    private static final String SERVICES = "etcdserverpb.";
    private static final Map<String, String> REQUESTS = Map.of("KV/Range", "Range", "KV/Put",
            "Put", "KV/DeleteRange", "DeleteRange", "KV/Txn", "Txn", "KV/Compact", "Compaction",
            "Lease/LeaseGrant", "LeaseGrant", "Lease/LeaseRevoke", "LeaseRevoke",
            "Maintenance/Alarm", "Alarm");

    private final DoublingHistogram requests;
    private final DoublingHistogram ranges;
    /** The durations of successful calls, by method. */
    private final Map<String, DoublingHistogram> works;
    private final Counter promotions;

    RequestTimes(PrometheusRegistry registry) {
        requests = DoublingHistogram.seconds(registry, "etcd_server_request_duration_seconds",
                "Request latency.", MILLI_NANOS, 14, "type", "success");
        ranges = DoublingHistogram.seconds(registry, "etcd_server_range_duration_seconds",
                "Latency of Range requests.", MILLI_NANOS / 10, 20, "success");
        works = Map.of("Maintenance/Hash",
                DoublingHistogram.seconds(registry, "etcd_mvcc_hash_duration_seconds",
                        "Latency of Hash requests, which hash the whole database.",
                        10 * MILLI_NANOS, 15),
                "Maintenance/HashKV",
                DoublingHistogram.seconds(registry, "etcd_mvcc_hash_rev_duration_seconds",
                        "Latency of HashKV requests, which hash the key history up to a revision.",
                        10 * MILLI_NANOS, 15),
                "Maintenance/Defragment",
                DoublingHistogram.seconds(registry, "etcd_disk_backend_defrag_duration_seconds",
                        "Defragmentation duration.", 100 * MILLI_NANOS, 13),
                "Maintenance/Snapshot",
                DoublingHistogram.seconds(registry, "etcd_disk_backend_snapshot_duration_seconds",
                        "Time to create and send a backup.", 10 * MILLI_NANOS, 17));
        promotions = Counter.builder().name("etcd_server_learner_promote_successes")
                .withoutExemplars().help("Learners promoted through this member.")
                .register(registry);
    }

    /** The measurements for a method; most methods have none. */
    Times of(String service, String method) {
        String name = service.replace(SERVICES, "") + "/" + method;
        String auth = name.startsWith("Auth/")
                ? (method.startsWith("Auth") ? "" : "Auth") + method
                : "";
        return new Times(REQUESTS.getOrDefault(name, auth), name.equals("KV/Range"),
                works.get(name),
                name.equals("Cluster/MemberPromote") ? promotions.labelValues() : null);
    }

    /** The measurements for one method. As in etcd, a series begins with the first call. */
    final class Times {
        private final String request;
        private final boolean isRange;
        private final DoublingHistogram.@Nullable Series work;
        private final @Nullable CounterDataPoint successes;
        /** The first calls write both; if several do so at once, they write the same value. */
        private volatile DoublingHistogram.@Nullable Series succeeded;
        private volatile DoublingHistogram.@Nullable Series failed;

        private Times(String request, boolean isRange, @Nullable DoublingHistogram work,
                @Nullable CounterDataPoint successes) {
            this.request = request;
            this.isRange = isRange;
            this.work = work == null ? null : work.of();
            this.successes = successes;
        }

        void ended(boolean isSuccess, long nanos) {
            if (!request.isEmpty()) {
                series(isSuccess).observe(nanos);
            }
            if (isRange) {
                ranges.of(Boolean.toString(isSuccess)).observe(nanos);
            }
            if (isSuccess && work != null) {
                work.observe(nanos);
            }
            if (isSuccess && successes != null) {
                successes.inc();
            }
        }

        private DoublingHistogram.Series series(boolean isSuccess) {
            DoublingHistogram.Series known = isSuccess ? succeeded : failed;
            if (known != null) {
                return known;
            }
            DoublingHistogram.Series made = requests.of(request, Boolean.toString(isSuccess));
            if (isSuccess) {
                succeeded = made;
            } else {
                failed = made;
            }
            return made;
        }
    }
}
