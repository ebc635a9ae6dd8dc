// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.output.CommandFailure;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads passwords from the terminal or from standard input. */
public final class Passwords {
    private Passwords() {}

    /**
     * The user from {@code --user} and {@code --password}. If {@code --password} is given, {@code --user} is only the name, even with a
     * colon. A missing password is read from the terminal.
     */
    static Credentials credentials(String user, String password) {
        if (user.isEmpty() || !password.isEmpty()) {
            return new Credentials(user, password, "");
        }
        int colon = user.indexOf(':');
        if (colon < 0) {
            return new Credentials(user, ask("Password: ")
                    .orElseThrow(() -> CommandFailure.badArguments("no password given")), "");
        }
        return new Credentials(user.substring(0, colon), user.substring(colon + 1), "");
    }

    /**
     * Asks for a password on the terminal, without showing the input. Without a terminal, reads a line from standard input. Empty at the
     * end of the input.
     */
    @SuppressWarnings("SystemConsoleNull") // Since JDK 25, it is null again without a terminal.
    public static Optional<String> ask(String prompt) {
        Console console = System.console();
        if (console != null) {
            char[] typed = console.readPassword("%s", prompt);
            return typed == null ? Optional.empty() : Optional.of(new String(typed));
        }
        System.out.print(prompt);
        System.out.flush();
        Optional<String> read = read();
        System.out.println();
        return read;
    }

    /** Reads exactly one line from standard input. Empty at the end of the input. */
    public static Optional<String> read() {
        try {
            var line = new ByteArrayOutputStream();
            int next = System.in.read();
            if (next < 0) {
                return Optional.empty();
            }
            while (next >= 0 && next != '\n') {
                line.write(next);
                next = System.in.read();
            }
            return Optional.of(line.toString(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
