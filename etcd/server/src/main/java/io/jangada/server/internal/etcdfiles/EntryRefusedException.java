// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

/** An entry of etcd's log that this member cannot apply as etcd would. The message says what the entry is: "a request that...". */
public final class EntryRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    EntryRefusedException(String what) {
        super(what);
    }

    EntryRefusedException(String what, Throwable cause) {
        super(what, cause);
    }
}
