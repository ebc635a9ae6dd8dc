// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Allowance;
import io.jangada.server.internal.apply.RequestRejected;
import java.util.Optional;

/** A read whose response the member can send in parts. */
interface LongRead {
    /** Finds the pieces of a response, and so its length. */
    interface Plan {
        /**
         * Does some of the work. Returns the pieces after the last step.
         *
         * @throws RequestRejected if the pieces exceed their allowance, or the request is invalid
         */
        Optional<Pieces> step();
    }

    /** Begins a plan. {@code allowance} limits what must stay in memory until the response is sent. */
    Plan plan(ReadView view, Allowance allowance);
}
