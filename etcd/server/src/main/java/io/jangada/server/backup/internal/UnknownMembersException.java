// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.backup.internal;

/** The files of etcd do not prove who the members are. The message says what is missing, or which sources disagree. */
public final class UnknownMembersException extends Exception {
    private static final long serialVersionUID = 1L;

    UnknownMembersException(String why) {
        super(why);
    }

    UnknownMembersException(String why, Throwable cause) {
        super(why, cause);
    }
}
