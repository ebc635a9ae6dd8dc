// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import org.junit.jupiter.api.Test;

class DoublingHistogramTest {
    @Test
    void valueIsCountedInTheFirstBucketThatContainsIt() {
        DoublingHistogram histogram = DoublingHistogram.seconds(new PrometheusRegistry(), "h", "",
                1_000_000, 3, "label");
        assertThat(histogram.collect().getDataPoints()).isEmpty();
        DoublingHistogram.Series series = histogram.of("x");
        for (long nanos : new long[]{0, 1_000_000, 1_000_001, 2_000_000, 4_000_000, 4_000_001}) {
            series.observe(nanos);
        }
        series.observe(9_000_000_000L, 2);

        var told = ((HistogramSnapshot) histogram.collect()).getDataPoints().get(0);
        assertThat(told.getLabels().get("label")).isEqualTo("x");
        assertThat(told.getSum()).isEqualTo(18.012_000_002);
        var buckets = told.getClassicBuckets();
        assertThat(buckets.stream().map(bucket -> bucket.getUpperBound())).containsExactly(0.001,
                0.002, 0.004, Double.POSITIVE_INFINITY);
        assertThat(buckets.stream().map(bucket -> bucket.getCount())).containsExactly(2L, 2L, 1L,
                3L);
    }
}
