// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.bbolt;

import java.io.IOException;

/**
 * Thrown if a file does not have bbolt's format or is damaged. Data that was read from it is not
 * reliable.
 */
public final class BoltDamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long page;

    /**
     * An exception for {@code page}.
     *
     * @param what the problem, with numbers and limits
     */
    BoltDamagedException(long page, String what) {
        super("page " + page + ": " + what);
        this.page = page;
    }

    /** The number of the damaged page, counted from 0. */
    public long page() {
        return page;
    }
}
