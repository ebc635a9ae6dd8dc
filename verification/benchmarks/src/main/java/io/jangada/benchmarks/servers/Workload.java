// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/**
 * What the clients do, and how fast. Immutable.
 *
 * @param count the number of clients, each of which waits for its answer; or the requests in a second, if {@code isRate}
 */
record Workload(Operation operation, int count, boolean isRate) {

    /** No requests at all. */
    static final Workload IDLE = new Workload(Operation.PUT, 0, true);
    /** Up to this rate, the members' periodic work is a large part of their CPU time. */
    static final int LIGHT_RATE_MAX = 20;
    private static final Pattern TEXT = Pattern.compile("([a-z]+):([1-9]\\d{0,5})(/s)?");

    /** The kinds of requests; the README of the benchmarks describes them. */
    enum Operation {
        FIRST, PUT, NEW, RANGE, SERIALIZABLE, TXN, WATCH, MIXED, KUBERNETES, LIST, KEYS, UPDATE, PAGE, PAGEKEYS, PUTPAGE, PUTPAGEKEYS;

        boolean isDeployed() {
            return this == PUT || this == RANGE || this == WATCH || !isPlain();
        }

        boolean isPlain() {
            return this != LIST && this != KEYS && this != UPDATE && !needsSmallStore();
        }

        boolean needsSmallStore() {
            return this == PAGE || this == PAGEKEYS || listsUnderWrites();
        }

        boolean listsUnderWrites() {
            return this == PUTPAGE || this == PUTPAGEKEYS;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Reads a text such as {@code idle}, {@code put:256} or {@code put:500/s}. */
    static Workload parse(String text) {
        if (text.equals(IDLE.text())) {
            return IDLE;
        }
        Matcher parts = TEXT.matcher(text);
        for (Operation operation : Operation.values()) {
            if (parts.matches() && operation.text().equals(parts.group(1))) {
                return new Workload(operation, Integer.parseInt(parts.group(2)),
                        parts.group(3) != null);
            }
        }
        throw new TypeConversionException(text
                + " is not idle, OPERATION:CLIENTS or OPERATION:RATE/s, with a number from 1 to 999999 and one of "
                + Stream.of(Operation.values()).map(Operation::text).toList());
    }

    boolean isLight() {
        return isRate && count <= LIGHT_RATE_MAX;
    }

    String text() {
        return equals(IDLE) ? "idle" : operation.text() + ":" + count + (isRate ? "/s" : "");
    }
}
