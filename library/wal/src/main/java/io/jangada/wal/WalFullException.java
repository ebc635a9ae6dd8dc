// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

/**
 * Thrown if there is no room on the disk for the next segment or batch. All buffered records stay
 * buffered, and the {@link Wal} still works: call {@link Wal#force} again once there is room.
 */
public final class WalFullException extends WalException {
    private static final long serialVersionUID = 1;

    WalFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
