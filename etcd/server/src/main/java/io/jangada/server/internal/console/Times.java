// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.jangada.network.PeerStats.RoundTrips;
import io.jangada.server.internal.metrics.ServerMetrics;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects latencies since the member's start, as histograms whose bounds double. The page subtracts one answer from the next, so the
 * member stores nothing for it. Pure functions.
 */
final class Times {
    private static final String REQUESTS = "etcd_server_request_duration_seconds";
    private static final String RANGES = "etcd_server_range_duration_seconds";
    /** The metrics that make one histogram each, with the page's name for it. */
    private static final Map<String, String> WHOLE = Map.of("etcd_disk_wal_fsync_duration_seconds",
            "wal", "etcd_server_apply_duration_seconds", "apply", RANGES, "Range");
    private static final double NANOS_PER_SECOND = 1e9;

    private Times() {}

    /** The histograms in {@code metrics}: {@code wal}, {@code apply}, and one for each type of request. */
    static JsonObject of(ServerMetrics metrics) {
        Map<String, long[]> counts = new TreeMap<>();
        Map<String, Double> least = new TreeMap<>();
        for (MetricSnapshot one : metrics
                .some(name -> name.equals(REQUESTS) || WHOLE.containsKey(name))) {
            if (one instanceof HistogramSnapshot histogram) {
                String name = histogram.getMetadata().getName();
                for (HistogramDataPointSnapshot point : histogram.getDataPoints()) {
                    String label = WHOLE.getOrDefault(name, point.getLabels().get("type"));
                    // Another metric has finer buckets for ranges.
                    if (label != null && !(name.equals(REQUESTS) && label.equals("Range"))) {
                        add(counts, least, label, point.getClassicBuckets());
                    }
                }
            }
        }
        JsonObject all = new JsonObject();
        counts.forEach((label, of) -> all.add(label, json(least.getOrDefault(label, 0.0), of)));
        return all;
    }

    private static void add(Map<String, long[]> counts, Map<String, Double> least, String label,
            ClassicHistogramBuckets buckets) {
        long[] sums = counts.computeIfAbsent(label, _ -> new long[buckets.size()]);
        for (int i = 0; i < Math.min(sums.length, buckets.size()); i++) {
            sums[i] += buckets.getCount(i);
        }
        least.put(label, buckets.getUpperBound(0));
    }

    /** The histogram of a peer's ping latencies. */
    static JsonObject of(RoundTrips trips) {
        return json(RoundTrips.LEAST_NANOS / NANOS_PER_SECOND,
                trips.counts().stream().mapToLong(Long::longValue).toArray());
    }

    /* The first bound in seconds, and the number of values in each bucket. Each bound is twice the one before; the last bucket has no
     * bound. */
    private static JsonObject json(double leastSeconds, long... counts) {
        JsonArray each = new JsonArray(counts.length);
        for (long count : counts) {
            each.add(count);
        }
        JsonObject times = new JsonObject();
        times.addProperty("least", leastSeconds);
        times.add("counts", each);
        return times;
    }
}
