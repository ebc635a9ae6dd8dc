// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.time.Duration;

/** Durations for people. Pure. */
final class Spans {
    private Spans() {}

    /** {@code span} in the largest unit of which it has two, rounded down. */
    static String text(Duration span) {
        if (span.toDays() >= 2) {
            return span.toDays() + " days";
        }
        if (span.toHours() >= 2) {
            return span.toHours() + " hours";
        }
        if (span.toMinutes() >= 2) {
            return span.toMinutes() + " minutes";
        }
        return span.toSeconds() >= 2 ? span.toSeconds() + " s" : span.toMillis() + " ms";
    }
}
