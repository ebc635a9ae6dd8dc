// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** A save has failed, but none of its fsyncs has, so the group may retry it (law 5). */
final class NotSavedException extends IOException {
    private static final long serialVersionUID = 1;

    NotSavedException(IOException cause) {
        // The message of such an exception may be a bare path.
        super(cause instanceof FileSystemException ? cause.toString() : cause.getMessage(), cause);
    }
}
