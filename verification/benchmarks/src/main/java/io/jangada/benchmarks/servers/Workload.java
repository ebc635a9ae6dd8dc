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

    private static final Pattern TEXT = Pattern.compile("([a-z]+):([1-9]\\d{0,5})(/s)?");

    /** The kinds of requests; the README of the benchmarks describes them. */
    enum Operation {
        FIRST, PUT, NEW, RANGE, SERIALIZABLE, TXN, WATCH, MIXED, KUBERNETES, LIST, KEYS, UPDATE;

        boolean isDeployed() {
            return this == PUT || this == RANGE || !isPlain();
        }

        boolean isPlain() {
            return this != LIST && this != KEYS && this != UPDATE;
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Reads a text such as {@code put:256} or {@code put:500/s}. */
    static Workload parse(String text) {
        Matcher parts = TEXT.matcher(text);
        for (Operation operation : Operation.values()) {
            if (parts.matches() && operation.text().equals(parts.group(1))) {
                return new Workload(operation, Integer.parseInt(parts.group(2)),
                        parts.group(3) != null);
            }
        }
        throw new TypeConversionException(text
                + " is not OPERATION:CLIENTS or OPERATION:RATE/s, with a number from 1 to 999999 and one of "
                + Stream.of(Operation.values()).map(Operation::text).toList());
    }

    String text() {
        return operation.text() + ":" + count + (isRate ? "/s" : "");
    }
}
