// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests when a counter reads its series. */
class LabeledCountersTest {
    @Test
    void aScrapeOfOtherMetricsReadsNoSeries() {
        PrometheusRegistry registry = new PrometheusRegistry();
        AtomicLong reads = new AtomicLong();
        LabeledCounters.register(registry, "calls", "Calls.").add(Labels.of("code", "OK"),
                reads::incrementAndGet);

        assertThat(registry.scrape("other"::equals)).isEmpty();
        assertThat(reads).hasValue(0);
        assertThat(registry.scrape("calls"::equals)).hasSize(1);
        assertThat(reads).hasValue(1);
    }
}
