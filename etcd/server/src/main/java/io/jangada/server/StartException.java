// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

/** A member could not start. The message is one line for the operator. */
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    /** A refused start; {@code line} has the reason. */
    public StartException(String line) {
        super(line);
    }

    /** A refused start; {@code line} has the reason, and {@code cause} explains it. */
    public StartException(String line, Throwable cause) {
        super(line, cause);
    }
}
