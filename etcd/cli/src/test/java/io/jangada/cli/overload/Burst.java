// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import java.util.Locale;

/**
 * The work of one heavy client in one round. These are the largest bursts for members with 192 MiB; {@link Plan#scale} multiplies the
 * counts, except for the slow reader's.
 *
 * <ul>
 *   <li>40 concurrent lists of 8 MB by gRPC, or 16 by JSON.
 *   <li>64 concurrent puts of 1.4 MB.
 *   <li>40 lists and 40 watches that the client never reads.
 *   <li>Four lists and 5 MB of events, read at 2 to 4 MiB/s.
 *   <li>Three waves of 60 connections, each of which resumes a watch.
 *   <li>1,000 watches on one key, with 20 events of 4 kB each.
 *   <li>400 leases that expire together, one of them with 2,000 keys.
 * </ul>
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
