// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * The resource usage of this process up to one moment.
 *
 * @param nanos the moment, by {@link System#nanoTime}
 * @param cpuNanos the CPU time of all threads, including the compiler's and the garbage
 *     collector's
 * @param allocatedBytes the allocated heap bytes of all Java threads, including finished ones
 */
record Usage(long nanos, long cpuNanos, long allocatedBytes) {

    static Usage now() {
        return new Usage(System.nanoTime(),
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getProcessCpuTime(),
                ManagementFactory.getPlatformMXBean(ThreadMXBean.class)
                        .getTotalThreadAllocatedBytes());
    }
}
