// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.concurrent.TimeUnit;

/** A clock that measures durations. Thread-safe. */
@FunctionalInterface
public interface Clock {
    /**
     * Nanoseconds since an arbitrary moment. The value never decreases. It may stand still while
     * the machine is suspended, as {@link System#nanoTime} does on Linux and macOS.
     */
    long nanos();

    /**
     * Nanoseconds since 1970, by the machine's wall clock. This clock continues while the machine
     * is suspended, and an administrator may set it. The member only compares how far both clocks
     * advance: if they differ, the machine may have been suspended, and the member asks the other
     * members before it answers a read. Override this method if {@link #nanos} is virtual time.
     */
    default long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }
}
