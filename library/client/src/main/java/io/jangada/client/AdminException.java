// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.client.internal.Failure;
import java.io.IOException;

/** A call of an {@link AdminClient} has not succeeded. The message names the host and its reason. */
public final class AdminException extends IOException {
    private static final long serialVersionUID = 1;

    private final Failure failure;

    AdminException(Failure failure, String message) {
        super(message);
        this.failure = failure;
    }

    /** Whether a host has denied this caller, or has no administration. */
    public boolean isDenied() {
        return failure == Failure.DENIED;
    }

    /** Whether the call may have had its effect, or may have it later. {@link AdminClient#show} tells. */
    public boolean isInDoubt() {
        return failure.leavesDoubt();
    }
}
