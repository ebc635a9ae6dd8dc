// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

/**
 * Thrown if a write or a force has failed. The member must never acknowledge the affected data. The
 * {@link Wal} accepts nothing more; the member stops and recovers from its disk.
 */
public final class WalFailedException extends WalException {
    private static final long serialVersionUID = 1;

    WalFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
