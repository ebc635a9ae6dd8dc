// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.time.Duration;

/** Checks the timeouts that callers pass. */
final class Timeouts {
    private Timeouts() {}

    /** Returns {@code timeout}, or throws an {@link IllegalArgumentException} that has the parameter's {@code name}. */
    static Duration check(String name, Duration timeout) {
        if (!timeout.isPositive() || timeout.toDays() > 365) {
            throw new IllegalArgumentException("the timeout '" + name + "' is " + timeout
                    + ", must be between 1 ns and 365 days");
        }
        return timeout;
    }
}
