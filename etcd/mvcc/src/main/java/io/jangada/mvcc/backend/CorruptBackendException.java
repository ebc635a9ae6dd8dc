// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.backend;

/**
 * Thrown if the storage has damaged data: a checksum does not match, or a file is missing. Another
 * attempt would fail too; the data must come from elsewhere.
 */
public final class CorruptBackendException extends BackendException {
    private static final long serialVersionUID = 1L;

    /** An exception for {@code action}, which has found the damage. */
    public CorruptBackendException(String action, Throwable cause) {
        super(action, cause);
    }
}
