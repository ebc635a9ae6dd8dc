// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import io.jangada.benchmarks.servers.ProcessorTime;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;

/**
 * Measures the CPU time of this process. Immutable.
 *
 * @param readingNanos the CPU time of one reading, which would count against the library with more threads
 */
record Meter(ProcessorTime before, long readingNanos) {

    static Meter start() throws IOException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long beforeNanos = threads.getCurrentThreadCpuTime();
        ProcessorTime now = read();
        return new Meter(now, threads.getCurrentThreadCpuTime() - beforeNanos);
    }

    Sample stop(long operationCount, long p50Nanos, long p99Nanos) throws IOException {
        ProcessorTime used = read().since(before);
        double micros = used.micros() * (1 - used.compilerShare()) - readingNanos / 1e3;
        return new Sample(micros / operationCount, p50Nanos / 1e3, p99Nanos / 1e3,
                used.compilerShare());
    }

    private static ProcessorTime read() throws IOException {
        return ProcessorTime.of(List.of(ProcessHandle.current()));
    }
}
