// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.cli.print.CommandFailure;

/**
 * The user of a command. Immutable.
 *
 * @param user empty for none
 * @param password of the user
 * @param token that the user already has; if empty, the client gets one with the password
 */
record Credentials(String user, String password, String token) {

    static final Credentials NONE = new Credentials("", "", "");

    /**
     * The user from {@code --user} and {@code --password}. If {@code --password} is given, {@code --user} is only the name, even with a
     * colon. A missing password is read from the terminal.
     */
    static Credentials of(String user, String password) {
        if (user.isEmpty() || !password.isEmpty()) {
            return new Credentials(user, password, "");
        }
        int colon = user.indexOf(':');
        if (colon < 0) {
            return new Credentials(user, Passwords.ask("Password: ")
                    .orElseThrow(() -> CommandFailure.badArguments("no password given")), "");
        }
        return new Credentials(user.substring(0, colon), user.substring(colon + 1), "");
    }

    boolean isGiven() {
        return !user.isEmpty() || !token.isEmpty();
    }
}
