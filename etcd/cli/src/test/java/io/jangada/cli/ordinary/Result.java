// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.ordinary;

import java.util.Map;

/**
 * The cost of one workload on one server.
 *
 * @param errors how many workers failed with each error
 */
record Result(double roundTrips, Map<String, Integer> errors) {
    Result {
        errors = Map.copyOf(errors);
    }

    /** Allows one round trip more, or 1.2 times as many. A worker stops at its first error, so only runs without errors compare. */
    boolean isSlowerThan(Result etcd) {
        return errors.isEmpty() && etcd.errors.isEmpty()
                && roundTrips > Math.max(etcd.roundTrips + 1, etcd.roundTrips * 1.2);
    }

    @Override
    public String toString() {
        return roundTrips + (errors.isEmpty() ? "" : " " + errors);
    }
}
