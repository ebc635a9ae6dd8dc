// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/** An invalid configuration. The message is one line for the operator. Immutable. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    /** A refused configuration; {@code line} has the reason. */
    public ConfigException(String line) {
        super(line);
    }
}
