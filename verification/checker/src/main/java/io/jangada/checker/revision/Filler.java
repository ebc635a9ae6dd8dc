// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;

/** A possible cause of a revision that no response acknowledged. Immutable. */
sealed interface Filler {
    /** An operation with an unknown outcome, or a revoked lease. */
    record Done(Operation operation) implements Filler {
        @Override
        public Request request() {
            return operation.request();
        }
    }

    /** A lease that expired. */
    record Expired(long lease) implements Filler {
        @Override
        public Request request() {
            return new Request.LeaseRevoke(lease);
        }
    }

    /** The request that has the same effect. */
    Request request();
}
