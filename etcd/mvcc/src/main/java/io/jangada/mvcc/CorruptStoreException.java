// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * Thrown if the store has data that it cannot have written. The request is not the cause: the
 * member stops and must be repaired.
 */
public final class CorruptStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param what the damage */
    public CorruptStoreException(String what) {
        super("mvcc: corrupt store: " + what);
    }

    /**
     * @param what the damage
     * @param cause the exception that revealed it
     */
    public CorruptStoreException(String what, Throwable cause) {
        super("mvcc: corrupt store: " + what, cause);
    }
}
