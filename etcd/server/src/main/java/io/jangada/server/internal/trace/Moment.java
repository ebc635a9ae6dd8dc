// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

/**
 * The time and thread of an event. Immutable.
 *
 * @param nanos the time of the member's clock
 * @param thread the name of the thread; empty if unknown
 */
public record Moment(long nanos, String thread) {
    static final Moment NEVER = new Moment(0, "");

    /** The time {@code nanos} and the current thread. */
    public static Moment here(long nanos) {
        return new Moment(nanos, Thread.currentThread().getName());
    }
}
