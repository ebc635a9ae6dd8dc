// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

/** Receives the result of one proposal. Called once, by any thread of the measured system. */
public interface Completion {
    /**
     * The proposal has ended; {@code applied} is false if it was refused or lost, or its result is
     * unknown.
     */
    void completed(boolean applied);
}
