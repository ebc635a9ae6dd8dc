// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/** Unknown flags, or values that a flag cannot have. The program then exits with 2, as etcd does. Immutable. */
public final class FlagSyntaxException extends Exception {
    private static final long serialVersionUID = 1L;

    /** A refused command line; {@code line} has the reason. */
    public FlagSyntaxException(String line) {
        super(line);
    }
}
