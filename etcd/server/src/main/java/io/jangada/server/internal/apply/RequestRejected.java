// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.server.internal.error.EtcdError;

/** Ends the evaluation of a request and carries the error for the client. Has no stack trace. */
public final class RequestRejected extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final EtcdError error;

    /** A refusal with the answer {@code error}. */
    public RequestRejected(EtcdError error) {
        super(error.name(), null, false, false);
        this.error = error;
    }

    /** The error for the client. */
    public EtcdError error() {
        return error;
    }
}
