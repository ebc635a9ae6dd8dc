// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * Thrown if the store has a format that this program cannot read. Opening it has changed nothing.
 */
public final class StoreVersionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StoreVersionException(long found, long known) {
        super("the database is stored in format " + found + ", but this program reads format "
                + known
                + ": run the Jangada release that wrote it");
    }
}
