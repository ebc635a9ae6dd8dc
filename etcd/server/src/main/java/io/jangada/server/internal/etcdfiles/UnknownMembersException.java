// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

/** The files of etcd do not prove who the members are. The message says what is missing, or which sources disagree. */
public sealed class UnknownMembersException extends Exception {
    private static final long serialVersionUID = 1L;

    /** etcd was killed before it had logged all entries that it had applied. It gets them from the leader after a restart. */
    public static final class ShortLog extends UnknownMembersException {
        private static final long serialVersionUID = 1L;

        ShortLog(String why) {
            super(why);
        }
    }

    UnknownMembersException(String why) {
        super(why);
    }

    UnknownMembersException(String why, Throwable cause) {
        super(why, cause);
    }
}
