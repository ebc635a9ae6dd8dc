// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import java.util.Locale;

/**
 * The work of one heavy client in one round.
 *
 * @param member the position of its member in {@link LimitedCluster#members}
 * @param seed decides its start and its sizes
 */
record Burst(Kind kind, int member, long seed) {

    enum Kind {
        LISTS("lists by gRPC"), JSON_LISTS("lists by JSON"), LARGE_PUTS(
                "large puts"), FROZEN_READER("frozen calls"), SLOW_READER(
                        "slowly read calls"), RECONNECT_STORM("reconnects"), FAN_OUT(
                                "events of fan-outs"), MASS_EXPIRY("expired keys");

        /** What the result of such a burst counts. */
        final String unit;

        Kind(String unit) {
            this.unit = unit;
        }
    }

    /** The name in the client's certificate. */
    String clientName() {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
