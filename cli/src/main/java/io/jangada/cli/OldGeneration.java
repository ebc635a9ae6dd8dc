// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import javax.management.NotificationEmitter;

/**
 * Keeps the heap's old generation near twice the size of its live objects.
 *
 * <p>The serial collector of JDK 25 collects the old generation only when it cannot grow any more (HotSpot:
 * SerialHeap::is_young_gc_safe). So garbage would fill the heap up to its limit, however little the member needs. Large values do that
 * within seconds. The JVM's notification thread runs the collections that this class asks for.
 */
final class OldGeneration {
    /** The serial collector's name for it. Other collectors size their heap by themselves. */
    private static final String NAME = "Tenured Gen";
    /** Below this size, a collection is not worth its pause. */
    private static final long COLLECTED_BYTES_MIN = 64 << 20;

    private OldGeneration() {}

    /** From now on, collects the old generation whenever it has doubled. Call it once in a process. */
    static void collectWhenDoubled() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals(NAME)) {
                var memory = (NotificationEmitter) ManagementFactory.getMemoryMXBean();
                memory.addNotificationListener((notice, ignored) -> collect(pool), null, null);
                awaitDoubling(pool);
            }
        }
    }

    private static void collect(MemoryPoolMXBean pool) {
        System.gc();
        awaitDoubling(pool);
    }

    private static void awaitDoubling(MemoryPoolMXBean pool) {
        var usage = pool.getUsage();
        pool.setUsageThreshold(
                Math.min(Math.max(2 * usage.getUsed(), COLLECTED_BYTES_MIN), usage.getMax()));
    }
}
