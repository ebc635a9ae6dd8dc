// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import java.util.Arrays;
import java.util.Optional;

/**
 * One measurement of a {@link Case}.
 *
 * @param cpuMicros the CPU time for each operation, of all members and the caller, without JIT compilation
 * @param compilerShare the part of the process's CPU time that JIT compilation took
 */
record Sample(double cpuMicros, double p50Micros, double p99Micros, double compilerShare) {
    private static final String MARK = "sample ";

    String line() {
        return MARK + cpuMicros + " " + p50Micros + " " + p99Micros + " " + compilerShare;
    }

    /** Empty if {@code line} is other output. */
    static Optional<Sample> parse(String line) {
        if (!line.startsWith(MARK)) {
            return Optional.empty();
        }
        double[] values = Arrays.stream(line.split(" ", -1)).skip(1)
                .mapToDouble(Double::parseDouble).toArray();
        return Optional.of(new Sample(values[0], values[1], values[2], values[3]));
    }
}
