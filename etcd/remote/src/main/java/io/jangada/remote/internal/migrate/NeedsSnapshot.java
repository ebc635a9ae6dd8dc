// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.migrate;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Ends a replay that cannot go on with the next revision. */
final class NeedsSnapshot extends StatusRuntimeException {
    private static final long serialVersionUID = 1L;

    NeedsSnapshot(String reason) {
        super(Status.UNAVAILABLE.withDescription(reason));
    }
}
