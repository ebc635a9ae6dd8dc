// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import io.jangada.remote.internal.output.TerminalText;

/** The program's errors and warnings. They often repeat what a server or a file has said. Thread-safe. */
public final class StandardError {
    private StandardError() {}

    /** Prints {@code text} as one {@linkplain TerminalText#line line}. */
    public static void say(String text) {
        System.err.println(TerminalText.line(text));
    }
}
