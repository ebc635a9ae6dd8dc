// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

/** Formats members' IDs for JSON. They are texts, because numbers in a browser have only 53 bits. Pure functions. */
final class Ids {
    private Ids() {}

    /** The ID in hexadecimal, as {@code etcdctl} prints it; empty for 0. */
    static String text(long id) {
        return id == 0 ? "" : Long.toHexString(id);
    }
}
