// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.core.metrics.Summary;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the text format of metrics. The expected names and numbers have the format of etcd 3.7.1. */
class ExpositionTextTest {
    private final PrometheusRegistry registry = new PrometheusRegistry();

    @Test
    void namesEndWithTotalAsInEtcd() {
        Counter.builder().name("c_total").register(registry).inc(1_206_901_819);
        Counter.builder().name("etcd_server_health_success").help("Answers of /health.")
                .register(registry).inc(3);
        Gauge.builder().name(ExpositionText.registered("g_total")).register(registry).set(-1);

        assertThat(text()).isEqualTo("""
                # TYPE c_total counter
                c_total 1.206901819e+09
                # HELP etcd_server_health_success Answers of /health.
                # TYPE etcd_server_health_success counter
                etcd_server_health_success 3
                # TYPE g_total gauge
                g_total -1
                """);
    }

    @Test
    void bucketsAreCumulativeAndCountsHaveNoExponent() {
        DoublingHistogram.Series series = DoublingHistogram.numbers(registry, "a", "A.", 2).of();
        series.observe(1, 1_000_000);
        series.observe(3);
        Histogram.builder().name("b").classicOnly().classicUpperBounds(1_048_576)
                .labelNames("type").register(registry).labelValues("x y").observe(1.5e-5);

        assertThat(text()).isEqualTo("""
                # HELP a A.
                # TYPE a histogram
                a_bucket{le="1"} 1000000
                a_bucket{le="2"} 1000000
                a_bucket{le="+Inf"} 1000001
                a_count 1000001
                a_sum 1.000003e+06
                # TYPE b histogram
                b_bucket{type="x y",le="1.048576e+06"} 1
                b_bucket{type="x y",le="+Inf"} 1
                b_count{type="x y"} 1
                b_sum{type="x y"} 1.5e-05
                """);
    }

    @Test
    void writesSummariesAndInfos() {
        Info.builder().name("i_info").labelNames("version").register(registry)
                .setLabelValues("25");
        Summary.builder().name("s").quantile(0.5).register(registry).observe(2);

        assertThat(text()).isEqualTo("""
                # TYPE i_info gauge
                i_info{version="25"} 1
                # TYPE s summary
                s{quantile="0.5"} 2
                s_count 1
                s_sum 2
                """);
    }

    @Test
    void aLabelValueCannotAddLinesOrLabels() {
        LabeledCounters.register(registry, "c", "\"a\"\\\nb")
                .add(Labels.of("version", "x\",le=\"1.0\\\n{")).add(2);

        assertThat(text()).isEqualTo("""
                # HELP c_total "a"\\\\\\nb
                # TYPE c_total counter
                c_total{version="x\\",le=\\"1.0\\\\\\n{"} 2
                """);
    }

    @Test
    void omitsAMetricWithoutSeries() {
        LabeledCounters.register(registry, "c", "C.");

        assertThat(text()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"524288, 524288", "999999.5, 999999.5", "1e6, 1e+06", "1e-3, 0.001",
        "1e-4, 0.0001", "9e-5, 9e-05", "-2.5, -2.5", "-0.0, 0", "1e20, 1e+20", "-1.5e7, -1.5e+07",
        "NaN, NaN", "Infinity, +Inf", "-Infinity, -Inf"})
    void numbersArePlainBelowAMillion(double number, String text) {
        assertThat(ExpositionText.number(number)).isEqualTo(text);
    }

    private String text() {
        return ExpositionText.of(registry.scrape());
    }
}
