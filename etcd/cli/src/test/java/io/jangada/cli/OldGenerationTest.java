// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a JVM whose objects live just long enough to reach the old generation. */
@Tag("thorough")
class OldGenerationTest {
    @Test
    void garbageDoesNotFillTheHeap() {
        assertThat(largestHeapMib("-XX:+UseSerialGC")).isLessThan(400);
    }

    @Test
    void nothingIsForcedOnALargeHeap() {
        assertThat(churn("-XX:+UseSerialGC", "-Xmx4g")).contains("Pause Young")
                .doesNotContain("System.gc()");
    }

    @Test
    void longPauseForManyObjectsIsTheLastOne() {
        assertThat(OldGeneration.thresholdBytes(300 << 20, Duration.ofMillis(150)))
                .isEqualTo(600 << 20);
        assertThat(OldGeneration.thresholdBytes(100 << 20, Duration.ofMillis(400)))
                .isEqualTo(200 << 20);
        assertThat(OldGeneration.thresholdBytes(300 << 20, Duration.ofMillis(400)))
                .isEqualTo(OldGeneration.NEVER);
        assertThat(OldGeneration.thresholdBytes(20 << 20, Duration.ofSeconds(5)))
                .isEqualTo(64 << 20);
    }

    @Test
    void heapShrinksAfterALoadWithOneCollection() {
        String log = run(Burst.class, "-XX:+UseSerialGC", "-Xmx1g");

        assertThat(log).contains("the heap has shrunk");
        assertThat(log.substring(log.indexOf("the load has ended")))
                .containsOnlyOnce("System.gc()");
    }

    @Test
    void anotherCollectorCausesNoFailure() {
        assertThat(largestHeapMib("-XX:+UseG1GC")).isPositive();
    }

    private static long largestHeapMib(String collector) {
        return Long.parseLong(churn(collector, "-Xmx1g").lines()
                .filter(line -> !line.startsWith("[")).toList().getLast());
    }

    /* Returns the collector's log, and the line of Churn. */
    private static String churn(String collector, String heap) {
        return run(Churn.class, collector, heap);
    }

    private static String run(Class<?> program, String collector, String heap) {
        Program.Result result = Program.run(Map.of(), List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), collector,
                "-Xms64m", heap, "-Xlog:gc", "-XX:NewSize=20m", "-XX:NewRatio=4",
                "-XX:MaxHeapFreeRatio=50", "-XX:-ShrinkHeapInSteps", "-cp",
                System.getProperty("java.class.path"), program.getName()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Fills 200 MiB in steps, with a check after each. Then drops them, and runs five more checks. */
    static final class Burst {
        private Burst() {}

        public static void main(String[] args) throws InterruptedException {
            var check = new AtomicReference<Runnable>();
            OldGeneration.keepSmall(check::set);
            byte[][] kept = new byte[5][];
            for (int i = 0; i < kept.length; i++) {
                kept[i] = new byte[40 << 20];
                awaitRequestedCollections();
                check.get().run();
            }
            System.out.println("the load has ended");
            Arrays.fill(kept, null);
            for (int i = 0; i < 5; i++) {
                check.get().run();
            }
            System.out.println(Runtime.getRuntime().totalMemory() <= 64 << 20
                    ? "the heap has shrunk"
                    : "the heap is still large");
        }
    }

    /* The JVM's notification thread runs them. */
    private static void awaitRequestedCollections() throws InterruptedException {
        while (ManagementFactory.getMemoryPoolMXBeans().stream()
                .anyMatch(pool -> pool.isUsageThresholdSupported()
                        && pool.isUsageThresholdExceeded())) {
            Thread.sleep(Duration.ofMillis(1));
        }
    }

    /** Allocates 1 GiB, and keeps the last 32 MiB. Prints the largest size of the heap, in MiB. */
    static final class Churn {
        private Churn() {}

        public static void main(String[] args) throws InterruptedException {
            OldGeneration.keepSmall();
            byte[][] kept = new byte[32][];
            long largest = 0;
            for (int i = 0; i < 1_024; i++) {
                kept[i % kept.length] = new byte[1 << 20];
                largest = Math.max(largest, Runtime.getRuntime().totalMemory());
                awaitRequestedCollections();
            }
            System.out.println(largest >> 20);
        }
    }
}
