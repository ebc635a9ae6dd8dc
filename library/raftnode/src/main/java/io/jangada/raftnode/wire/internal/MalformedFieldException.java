// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.wire.internal;

/** The bytes end within a field, or a field has a value that its format does not allow. */
public final class MalformedFieldException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedFieldException(String message) {
        super(message);
    }

    public MalformedFieldException(String message, Throwable cause) {
        super(message, cause);
    }
}
