// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import java.nio.file.Path;

/**
 * Thrown if a log, a snapshot or a related file has a format that this program cannot read. It is
 * unchanged.
 */
public final class WalVersionException extends WalException {
    private static final long serialVersionUID = 1;

    WalVersionException(Path file, int expected, int found) {
        super("file " + file + " has format version " + found + ", but this program reads version "
                + expected + ": run the Jangada release that wrote the file");
    }
}
