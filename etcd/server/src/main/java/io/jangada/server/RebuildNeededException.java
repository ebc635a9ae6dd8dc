// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import io.jangada.server.internal.lifecycle.RebuildReason;

/**
 * A member stopped because it cannot continue with its state. After a restart with the same configuration, it rebuilds the state from its
 * log or from the other members.
 */
public final class RebuildNeededException extends Exception {
    private static final long serialVersionUID = 1L;

    RebuildNeededException(RebuildReason reason) {
        super(reason.message(), reason.cause());
    }
}
