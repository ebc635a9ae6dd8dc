// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

/**
 * Measures nanoseconds since the program's start. They are never negative, so they can be compared
 * directly. Thread-safe.
 */
final class Timeline {
    private final long originNanos = System.nanoTime();

    long nanos() {
        return System.nanoTime() - originNanos;
    }
}
