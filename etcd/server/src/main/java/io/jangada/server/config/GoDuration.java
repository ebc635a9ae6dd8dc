// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations in the syntax of Go's flags: {@code 1h30m}, {@code 500ms}, {@code 1.5s}. */
public final class GoDuration {
    /** The longest duration whose nanoseconds fit into 64 bits: 292 years. */
    static final Duration MAX = Duration.ofNanos(Long.MAX_VALUE);

    private static final Pattern PART = Pattern
            .compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|[\\u00b5\\u03bc]s|ms|s|m|h)");
    private static final long SECOND_NANOS = 1_000_000_000;

    private GoDuration() {}

    /**
     * Parses a duration that is not negative.
     *
     * @param flag its name, for the error
     * @throws ConfigException if {@code text} is malformed
     */
    public static Duration parse(String flag, String text) throws ConfigException {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        String unsigned = text.startsWith("+") ? text.substring(1) : text;
        Matcher parts = PART.matcher(unsigned);
        double nanos = 0;
        int position = 0;
        while (position < unsigned.length() && parts.find(position)
                && parts.start() == position) {
            nanos += Double.parseDouble(parts.group(1)) * nanosPer(parts.group(2));
            position = parts.end();
        }
        boolean isWhole = position == unsigned.length() && !unsigned.isEmpty();
        if (!isWhole || nanos >= Long.MAX_VALUE) {
            throw new ConfigException(
                    flag + " is \"" + text + "\", must be a duration such as 1h30m");
        }
        return Duration.ofNanos(Math.round(nanos));
    }

    /** {@code text} without the one sign that Go allows. Negative durations count as 0 if etcd accepts them. */
    static String withoutSign(String text) {
        boolean hasSign = text.length() > 1 && (text.charAt(0) == '-' || text.charAt(0) == '+');
        return hasSign && text.charAt(1) != '+' ? text.substring(1) : text;
    }

    private static long nanosPer(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "\u00b5s", "\u03bcs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000;
            case "m" -> 60_000_000_000L;
            default -> 3_600_000_000_000L;
        };
    }

    /** {@code duration} as Go prints it, and so as in etcd's log: {@code 1m2.5s}, {@code 16.103072ms}. */
    public static String text(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos < 1_000) {
            return nanos == 0 ? "0s" : nanos + "ns";
        }
        if (nanos < 1_000_000) {
            return decimal(nanos, 1_000) + "µs";
        }
        if (nanos < SECOND_NANOS) {
            return decimal(nanos, 1_000_000) + "ms";
        }
        long minutes = duration.toMinutes();
        String seconds = decimal(nanos % (60 * SECOND_NANOS), SECOND_NANOS) + "s";
        if (minutes == 0) {
            return seconds;
        }
        return (minutes < 60 ? "" : minutes / 60 + "h") + minutes % 60 + "m" + seconds;
    }

    /* Avoids BigDecimal: in JDK 25, its first use computes a table of huge powers, which a probe would pay for. */
    private static String decimal(long nanos, long unitNanos) {
        StringBuilder text = new StringBuilder().append(nanos / unitNanos);
        long rest = nanos % unitNanos;
        if (rest != 0) {
            text.append('.');
        }
        for (long digit = unitNanos / 10; rest != 0; digit /= 10) {
            text.append(rest / digit);
            rest %= digit;
        }
        return text.toString();
    }
}
