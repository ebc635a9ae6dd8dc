// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import javax.management.NotificationEmitter;

/**
 * Keeps the old generation of a small heap near twice the size of its live objects, while that takes only short pauses.
 *
 * <p>The serial collector of JDK 25 collects the old generation only when it cannot grow any more (HotSpot:
 * SerialHeap::is_young_gc_safe). So garbage would fill the heap up to its limit, however little the member needs. Large values do that
 * within seconds. The JVM's notification thread runs the collections that this class asks for.
 */
public final class OldGeneration {
    /** The threshold with which the JVM reports nothing any more. */
    static final long NEVER = 0;
    /** The serial collector's name for it. Other collectors size their heap by themselves. */
    private static final String NAME = "Tenured Gen";
    /** Below this size, a collection is not worth its pause. */
    private static final long COLLECTED_BYTES_MIN = 64 << 20;
    /** Under heavy writes, the log and the waiting requests take up to this much, in few large arrays. */
    private static final long FEW_OBJECTS_BYTES_MAX = 256 << 20;
    /** A larger heap has the serial collector only if the user chose it. */
    private static final long HEAP_BYTES_MAX = 1L << 30;
    /** With twice the objects, the next pause may be twice as long. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(250);

    private OldGeneration() {}

    /** From now on, collects the old generation whenever it has doubled. Call it once in a process. */
    public static void collectWhenDoubled() {
        if (Runtime.getRuntime().maxMemory() > HEAP_BYTES_MAX) {
            return;
        }
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals(NAME)) {
                var memory = (NotificationEmitter) ManagementFactory.getMemoryMXBean();
                memory.addNotificationListener((_, _) -> collect(pool), null, null);
                awaitDoubling(pool, Duration.ZERO);
            }
        }
    }

    private static void collect(MemoryPoolMXBean pool) {
        long beginNanos = System.nanoTime();
        System.gc();
        awaitDoubling(pool, Duration.ofNanos(System.nanoTime() - beginNanos));
    }

    private static void awaitDoubling(MemoryPoolMXBean pool, Duration pause) {
        var usage = pool.getUsage();
        long thresholdBytes = thresholdBytes(usage.getUsed(), pause);
        // At its limit, the JVM collects the generation by itself.
        pool.setUsageThreshold(thresholdBytes < usage.getMax() ? thresholdBytes : NEVER);
    }

    /** The size for the next collection, after one that left {@code liveBytes}. With few objects, only a busy machine makes a long pause. */
    static long thresholdBytes(long liveBytes, Duration pause) {
        if (liveBytes > FEW_OBJECTS_BYTES_MAX && pause.compareTo(PAUSE_MAX) > 0) {
            return NEVER;
        }
        return Math.max(2 * liveBytes, COLLECTED_BYTES_MIN);
    }
}
