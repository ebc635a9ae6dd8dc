// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.conformance;

/** Thrown if a trace file is malformed. */
final class MalformedTraceException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;

    /**
     * An exception with the reason.
     *
     * @param line the line in the file, counted from 1
     */
    MalformedTraceException(int line, String why) {
        super(why);
        this.line = line;
    }

    int line() {
        return line;
    }

    String why() {
        return String.valueOf(getMessage());
    }
}
