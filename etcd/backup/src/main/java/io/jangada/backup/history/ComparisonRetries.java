// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.history;

import java.util.concurrent.atomic.AtomicInteger;

/** Limits how often a comparison is repeated after an I/O error, because an unreadable chain must not stop the backup. Thread-safe. */
public final class ComparisonRetries {
    private final int countMax;
    private final AtomicInteger count = new AtomicInteger();

    /** Allows this many retries in a row. */
    public ComparisonRetries(int countMax) {
        this.countMax = countMax;
    }

    boolean tryAcquire() {
        return count.incrementAndGet() <= countMax;
    }

    /** Allows all retries again. */
    public void reset() {
        count.set(0);
    }
}
