// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.confchange.internal;

/** Thrown if a change does not fit the current configuration, which stays as it is. */
public final class ConfChangeException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. {@code text} is the message that etcd's core uses. */
    ConfChangeException(String text) {
        super(text);
    }
}
