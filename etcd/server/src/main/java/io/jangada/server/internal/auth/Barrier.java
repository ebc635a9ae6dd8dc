// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import io.jangada.server.internal.error.EtcdError;
import java.util.function.Consumer;

/** Waits until this member has applied all entries that were committed before the call. Thread-safe. */
@FunctionalInterface
public interface Barrier {
    /** Calls {@code caughtUp} or {@code failed}, once, on any thread, within a limited time. Must not block. */
    void await(Runnable caughtUp, Consumer<EtcdError> failed);
}
