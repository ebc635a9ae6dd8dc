// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.client.Passwords;
import io.jangada.toolclient.output.CommandFailure;
import picocli.CommandLine.Option;

/** Asks for a new password: twice on a terminal, or once from standard input. */
final class TypedPassword {
    @Option(names = "--interactive", arity = "0..1", fallbackValue = "true", defaultValue = "true", paramLabel = "BOOL", description = "Prompt for the password; if false, read it from standard input (default: ${DEFAULT-VALUE}).")
    private boolean interactive = true;

    /**
     * The new password for {@code user}.
     *
     * @throws CommandFailure if the password is empty or the two inputs differ
     */
    String password(String user) {
        if (!interactive) {
            return Passwords.read().orElse(""); // As in etcdctl, the password may be empty here.
        }
        String password = notEmpty(Passwords.ask("Password of " + user + ": ").orElse(""));
        String again = Passwords
                .ask("Type password of " + user + " again for confirmation: ").orElse("");
        if (!password.equals(again)) {
            throw CommandFailure.badArguments("given passwords are different");
        }
        return password;
    }

    private static String notEmpty(String password) {
        if (password.isEmpty()) {
            throw CommandFailure.badArguments("empty password");
        }
        return password;
    }
}
