// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import org.HdrHistogram.Histogram;

/**
 * What the clients saw of one stretch of load. Nobody changes it.
 *
 * @param latencyMicros of the requests that succeeded
 * @param errors the requests that failed or got no answer, and the watches that ended or missed events
 */
record Tally(Histogram latencyMicros, long errors, double seconds) {
    long answers() {
        return latencyMicros.getTotalCount();
    }
}
