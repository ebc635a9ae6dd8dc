// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DistributionDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.math.BigDecimal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes metrics in Prometheus' text format 0.0.4, as its Go library, and so etcd, does. The Java library's writer adds {@code _total} to
 * the name of each counter, and writes whole numbers with a fraction; {@code le="10.0"} would be another series than {@code le="10"}.
 * An instance writes one text, on one thread.
 */
final class ExpositionText {
    private static final String TOTAL = "_total";
    private static final String INFO = "_info";
    /** The counters whose names in etcd do not end with {@code _total}. */
    private static final Set<String> WITHOUT_TOTAL = Set.of("etcd_server_health_failures",
            "etcd_server_health_success", "etcd_server_learner_promote_successes");
    /** Follows {@code _total} in the registered name of a metric that is no counter. */
    private static final String NO_COUNTER = "_nocounter";
    /** The range in which both Java and Go write a number without an exponent. */
    private static final double PLAIN_MIN = 1e-3;
    private static final double PLAIN_LIMIT = 1e6;
    private static final int PLAIN_DIGITS_MAX = 6;
    /** A little more than a member's text usually has. */
    private static final int EXPECTED_CHARS = 256 << 10;

    private final StringBuilder out = new StringBuilder(EXPECTED_CHARS);

    private ExpositionText() {}

    /**
     * The name under which to register a gauge or a histogram. Some of etcd's end with {@code _total}, which the library's versions in
     * Spring Boot 3.5 and 4.0 allow only for counters.
     */
    static String registered(String name) {
        return name.endsWith(TOTAL) ? name + NO_COUNTER : name;
    }

    /** The text of those {@code metrics} that have a series. */
    static String of(MetricSnapshots metrics) {
        ExpositionText text = new ExpositionText();
        for (MetricSnapshot metric : metrics) {
            if (!metric.getDataPoints().isEmpty()) {
                text.write(metric.getMetadata().getPrometheusName().replace(NO_COUNTER, ""),
                        metric);
            }
        }
        return text.out.toString();
    }

    private void write(String name, MetricSnapshot metric) {
        switch (metric) {
            case CounterSnapshot counter ->
                counter(WITHOUT_TOTAL.contains(name) ? name : withSuffix(name, TOTAL), counter);
            case GaugeSnapshot gauge -> gauge(name, gauge);
            case HistogramSnapshot histogram -> histogram(name, histogram);
            case SummarySnapshot summary -> summary(name, summary);
            case InfoSnapshot info -> info(withSuffix(name, INFO), info);
            default -> throw new IllegalArgumentException(
                    "cannot write the metric " + name + " of " + metric.getClass());
        }
    }

    private static String withSuffix(String name, String suffix) {
        return name.endsWith(suffix) ? name : name + suffix;
    }

    private void counter(String name, CounterSnapshot counter) {
        comments(name, "counter", counter);
        for (var point : counter.getDataPoints()) {
            sample(name, point.getLabels(), point.getValue());
        }
    }

    private void gauge(String name, GaugeSnapshot gauge) {
        comments(name, "gauge", gauge);
        for (var point : gauge.getDataPoints()) {
            sample(name, point.getLabels(), point.getValue());
        }
    }

    private void info(String name, InfoSnapshot info) {
        comments(name, "gauge", info);
        for (var point : info.getDataPoints()) {
            sample(name, point.getLabels(), 1);
        }
    }

    private void histogram(String name, HistogramSnapshot histogram) {
        comments(name, "histogram", histogram);
        String bucket = name + "_bucket";
        for (var point : histogram.getDataPoints()) {
            ClassicHistogramBuckets buckets = point.getClassicBuckets();
            long count = 0;
            for (int i = 0; i < buckets.size(); i++) {
                count += buckets.getCount(i);
                series(bucket, point.getLabels(), "le", buckets.getUpperBound(i));
                out.append(count).append('\n');
            }
            countAndSum(name, point);
        }
    }

    private void summary(String name, SummarySnapshot summary) {
        comments(name, "summary", summary);
        for (var point : summary.getDataPoints()) {
            for (var quantile : point.getQuantiles()) {
                series(name, point.getLabels(), "quantile", quantile.getQuantile());
                out.append(number(quantile.getValue())).append('\n');
            }
            countAndSum(name, point);
        }
    }

    private void countAndSum(String name, DistributionDataPointSnapshot point) {
        series(name + "_count", point.getLabels(), null, 0);
        out.append(point.getCount()).append('\n');
        sample(name + "_sum", point.getLabels(), point.getSum());
    }

    private void comments(String name, String type, MetricSnapshot metric) {
        String help = metric.getMetadata().getHelp();
        if (help != null && !help.isEmpty()) {
            out.append("# HELP ").append(name).append(' ').append(escaped(help)).append('\n');
        }
        out.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    private void sample(String name, Labels labels, double value) {
        series(name, labels, null, 0);
        out.append(number(value)).append('\n');
    }

    /** Writes a line up to its value. A {@code lastLabel} follows {@code labels}, and has {@code lastValue}. */
    private void series(String name, Labels labels, @Nullable String lastLabel, double lastValue) {
        out.append(name);
        char before = '{';
        for (int i = 0; i < labels.size(); i++) {
            label(before, labels.getPrometheusName(i),
                    escaped(labels.getValue(i)).replace("\"", "\\\""));
            before = ',';
        }
        if (lastLabel != null) {
            label(before, lastLabel, number(lastValue));
        }
        out.append(labels.isEmpty() && lastLabel == null ? " " : "} ");
    }

    private void label(char before, String name, String value) {
        out.append(before).append(name).append("=\"").append(value).append('"');
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }

    /** A number in Go's format %g: without an exponent from 0.0001 to below a million. */
    static String number(double value) {
        if (value == 0) {
            return "0";
        }
        if (Math.abs(value) >= PLAIN_MIN && Math.abs(value) < PLAIN_LIMIT) {
            return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
        }
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
        }
        BigDecimal number = BigDecimal.valueOf(value).stripTrailingZeros();
        String digits = number.unscaledValue().abs().toString();
        int exponent = digits.length() - number.scale() - 1;
        if (exponent >= -4 && exponent < PLAIN_DIGITS_MAX) {
            return number.toPlainString();
        }
        return (number.signum() < 0 ? "-" : "") + digits.charAt(0)
                + (digits.length() > 1 ? "." + digits.substring(1) : "")
                + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }
}
