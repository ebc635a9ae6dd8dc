// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;

/** Thrown if a set of files is damaged or breaks a limit. In contrast to an error of the disk, a second attempt would not help. */
final class InvalidFilesException extends IOException {
    private static final long serialVersionUID = 1;

    InvalidFilesException(String message) {
        super(message);
    }
}
