// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;

/** A save has failed before its first fsync, so the group may retry it (law 5). */
final class NotSavedException extends IOException {
    private static final long serialVersionUID = 1;

    NotSavedException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
