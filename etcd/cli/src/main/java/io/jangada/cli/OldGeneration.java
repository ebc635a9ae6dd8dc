// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.management.NotificationEmitter;

/**
 * Keeps the old generation of a small heap near twice the size of its live objects, while that takes only short pauses.
 *
 * <p>The serial collector of JDK 25 collects the old generation only when it cannot grow any more (HotSpot:
 * SerialHeap::is_young_gc_safe). So garbage would fill the heap up to its limit, however little the member needs. Large values do that
 * within seconds. This class therefore asks for a collection whenever the generation has doubled.
 *
 * <p>Only a collection shrinks the generation, as far as the options in {@code lib/memory.bash} allow. So this class asks for one more
 * after a load that has enlarged it. Objects that outlive this collection keep their space until the next load.
 */
final class OldGeneration {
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
    /** A load has ended when the generation's use changes by less than {@link #QUIET_BYTES} in this time. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(20);
    private static final long QUIET_BYTES = 1 << 20;

    private final MemoryPoolMXBean pool;
    /** The generation's smallest size since the end of the last load. */
    private long restingBytes;
    /** The use at the last check. A collection clears it, because the use may return to it by chance. */
    private long lastUsedBytes;

    private OldGeneration(MemoryPoolMXBean pool) {
        this.pool = pool;
        restingBytes = pool.getUsage().getCommitted();
    }

    /** From now on, collects the old generation when it has doubled, and after a load. Call it once in a process. */
    static void keepSmall() {
        keepSmall(OldGeneration::repeat);
    }

    /** Gives {@code timer} the check that must run once in each {@link #QUIET_TIME}. */
    static void keepSmall(Consumer<Runnable> timer) {
        if (Runtime.getRuntime().maxMemory() > HEAP_BYTES_MAX) {
            return;
        }
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals(NAME)) {
                var generation = new OldGeneration(pool);
                var memory = (NotificationEmitter) ManagementFactory.getMemoryMXBean();
                memory.addNotificationListener((notice, ignored) -> generation.collect(), null,
                        null);
                generation.awaitDoubling(Duration.ZERO);
                timer.accept(generation::collectAfterLoad);
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the process.
    private static void repeat(Runnable check) {
        Executors
                .newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("heap").daemon().factory())
                .scheduleWithFixedDelay(check, QUIET_TIME.toSeconds(), QUIET_TIME.toSeconds(),
                        TimeUnit.SECONDS);
    }

    private synchronized void collectAfterLoad() {
        var usage = pool.getUsage();
        boolean isQuiet = Math.abs(usage.getUsed() - lastUsedBytes) < QUIET_BYTES;
        lastUsedBytes = usage.getUsed();
        restingBytes = Math.min(restingBytes, usage.getCommitted());
        if (isQuiet && usage.getCommitted() > restingBytes && pool.getUsageThreshold() != NEVER) {
            collect();
            restingBytes = pool.getUsage().getCommitted();
        }
    }

    private synchronized void collect() {
        long beginNanos = System.nanoTime();
        System.gc();
        lastUsedBytes = 0;
        awaitDoubling(Duration.ofNanos(System.nanoTime() - beginNanos));
    }

    private void awaitDoubling(Duration pause) {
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
