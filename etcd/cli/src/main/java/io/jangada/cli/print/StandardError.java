// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.print;

import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.TerminalText;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The program's errors and warnings. They often repeat what a server or a file has said. Thread-safe. */
public final class StandardError {
    private StandardError() {}

    /** Prints {@code text} as one {@linkplain TerminalText#line line}, without the passwords in URLs. */
    public static void say(String text) {
        System.err.println(TerminalText.line(Secrets.hidden(text)));
    }

    /** Reports that a command failed while it ran, with {@code prefix} before the message. Returns the exit code. */
    public static int report(Exception failure, String prefix) {
        if (failure instanceof CommandFailure known) {
            if (!known.text().isEmpty()) {
                say(prefix + known.text());
            }
            known.details().forEach(StandardError::say);
            return known.exitCode();
        }
        Throwable told = failure instanceof UncheckedIOException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        say(prefix + (told instanceof IOException || told.getMessage() == null
                ? FileErrors.message(told)
                : told.getMessage()));
        return 1;
    }
}
