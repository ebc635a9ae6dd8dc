// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.json;

/** Thrown if a line does not have the format of a history. */
public final class HistoryFormatException extends Exception {
    private static final long serialVersionUID = 1;

    /** The line number, starting at 1. */
    private final long line;

    HistoryFormatException(long line, String why) {
        super("line " + line + ": " + why);
        this.line = line;
    }

    /** The line number, starting at 1. */
    public long line() {
        return line;
    }
}
