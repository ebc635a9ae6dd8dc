// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What the clients saw of one stretch of load. Nobody changes it.
 *
 * @param latencyMicros of the requests that succeeded
 * @param errors the requests that failed or got no answer, and the watches that ended or missed events
 */
record Tally(Histogram latencyMicros, long errors, double seconds) {
    /** Waits for {@code seconds}, and sends nothing. */
    static Tally idle(int seconds) throws InterruptedException {
        long beginNanos = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        return new Tally(new Histogram(3), 0, (System.nanoTime() - beginNanos) / 1e9);
    }

    boolean isIdle() {
        return answers() == 0 && errors == 0;
    }

    long answers() {
        return latencyMicros.getTotalCount();
    }
}
