// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

/** Some of the revisions after the moment cannot be read, so any key may have been written in them. */
final class UnknownHistory extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownHistory(String reason) {
        super("cannot tell which keys were written again after their deletion: " + reason);
    }
}
