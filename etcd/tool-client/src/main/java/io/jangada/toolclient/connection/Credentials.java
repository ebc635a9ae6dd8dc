// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

/**
 * The user of a command. Immutable.
 *
 * @param user empty for none
 * @param password of the user
 * @param token that the user already has; if empty, the client gets one with the password
 */
public record Credentials(String user, String password, String token) {

    static final Credentials NONE = new Credentials("", "", "");

    boolean isGiven() {
        return !user.isEmpty() || !token.isEmpty();
    }
}
