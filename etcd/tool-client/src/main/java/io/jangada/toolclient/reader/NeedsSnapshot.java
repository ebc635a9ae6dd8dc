// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Ends a replay that cannot go on with the next revision. */
public final class NeedsSnapshot extends StatusRuntimeException {
    private static final long serialVersionUID = 1L;

    public NeedsSnapshot(String reason) {
        super(Status.UNAVAILABLE.withDescription(reason));
    }
}
