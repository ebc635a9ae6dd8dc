// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination;

import java.io.IOException;

/** The destination has no free space, or has reached its quota. Deletions may still succeed. */
public final class DestinationFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DestinationFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
