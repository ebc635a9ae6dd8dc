// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.conformance;

import java.util.Locale;

/**
 * Collects the output of the test cluster and the log lines of all nodes, in their original order.
 */
final class Output {
    /** The lowest level of log lines to show. With NONE, the other output is hidden too. */
    enum Level {
        DEBUG, INFO, WARN, ERROR, FATAL, NONE;

        static Level named(String name) {
            for (Level level : values()) {
                if (level.name().equals(name.toUpperCase(Locale.ROOT))) {
                    return level;
                }
            }
            throw new IllegalArgumentException("no level of the log: " + name);
        }
    }

    private StringBuilder text = new StringBuilder();
    private Level level = Level.DEBUG;

    Level level() {
        return level;
    }

    void setLevel(Level shown) {
        level = shown;
    }

    /** Returns the text so far, and starts a new one. */
    String take() {
        String taken = text.toString();
        text = new StringBuilder();
        return taken;
    }

    /** Adds output of the test cluster. */
    void print(String harnessText) {
        if (level != Level.NONE) {
            text.append(harnessText);
        }
    }

    /** Adds one or more lines of output of the test cluster. */
    void println(String lines) {
        print(lines + "\n");
    }

    /** Adds a log line of a node. */
    void log(Level at, String line) {
        if (at.compareTo(level) >= 0) {
            text.append(at).append(' ').append(line).append('\n');
        }
    }

    /** Thrown if a command fails, with the text to show. */
    static final class CommandFailed extends Exception {
        private static final long serialVersionUID = 1L;

        CommandFailed(String shown) {
            super(shown);
        }

        String shown() {
            return String.valueOf(getMessage());
        }
    }

    /** A part of a command. */
    interface Action {
        void run() throws CommandFailed;
    }

    /** Runs {@code action} and indents its output. */
    void indented(Action action) throws CommandFailed {
        StringBuilder outer = text;
        text = new StringBuilder();
        try {
            action.run();
        } finally {
            String inner = text.toString();
            text = outer;
            inner.lines().forEach(line -> text.append("  ").append(line).append('\n'));
        }
    }
}
