// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.metrics;

import java.math.BigDecimal;
import java.util.Set;

/**
 * Converts the output of Prometheus' Java library to the form that its Go library, and so etcd, writes. The Java library adds
 * {@code _total} to the name of each counter, and writes whole numbers with a fraction; {@code le="10.0"} would be another series than
 * {@code le="10"}. Pure functions.
 */
final class ExpositionText {
    private static final String TOTAL = "_total";
    /** The counters whose names in etcd do not end with {@code _total}. */
    private static final Set<String> WITHOUT_TOTAL = Set.of("etcd_server_health_failures",
            "etcd_server_health_success", "etcd_server_learner_promote_successes");
    /** Follows {@code _total} in the registered name of a metric that is no counter. */
    private static final String NO_COUNTER = "_nocounter";
    private static final String BOUND = "le=\"";
    private static final int PLAIN_DIGITS_MAX = 6;

    private ExpositionText() {}

    /**
     * The name under which to register a gauge or a histogram. Some of etcd's end with {@code _total}, which the library's versions in
     * Spring Boot 3.5 and 4.0 allow only for counters.
     */
    static String registered(String name) {
        return name.endsWith(TOTAL) ? name + NO_COUNTER : name;
    }

    static String of(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.lines().forEach(line -> {
            if (line.startsWith("# ")) {
                comment(line, out);
            } else {
                sample(line, out);
            }
            out.append('\n');
        });
        return out.toString();
    }

    /* Converts a line "# HELP name text" or "# TYPE name type". */
    private static void comment(String line, StringBuilder out) {
        int from = line.indexOf(' ', 2) + 1;
        int to = line.indexOf(' ', from);
        if (to < 0) {
            out.append(line);
            return;
        }
        out.append(line, 0, from).append(name(line.substring(from, to))).append(line, to,
                line.length());
    }

    private static void sample(String line, StringBuilder out) {
        int value = line.lastIndexOf(' ') + 1;
        int labels = line.indexOf('{');
        int end = labels < 0 ? value - 1 : labels;
        if (end < 0) {
            out.append(line);
            return;
        }
        out.append(name(line.substring(0, end)));
        int bound = line.indexOf(BOUND, end);
        if (bound < 0) {
            out.append(line, end, value);
        } else {
            int from = bound + BOUND.length();
            int to = line.indexOf('"', from);
            out.append(line, end, from).append(number(line.substring(from, to))).append(line, to,
                    value);
        }
        out.append(number(line.substring(value)));
    }

    private static String name(String name) {
        String bare = name.endsWith(TOTAL)
                ? name.substring(0, name.length() - TOTAL.length())
                : name;
        return WITHOUT_TOTAL.contains(bare) ? bare : name.replace(NO_COUNTER, "");
    }

    /** A number in Go's format %g: without an exponent from 0.0001 to below a million. Texts that are not doubles stay as they are. */
    static String number(String text) {
        boolean isDouble = text.indexOf('.') >= 0 || text.indexOf('E') >= 0;
        if (!isDouble) {
            return text; // A count, an infinity, or NaN.
        }
        BigDecimal number = new BigDecimal(text).stripTrailingZeros();
        if (number.signum() == 0) {
            return "0";
        }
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
