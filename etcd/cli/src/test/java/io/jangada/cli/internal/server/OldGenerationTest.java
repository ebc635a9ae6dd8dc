// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.Program;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
    void anotherCollectorCausesNoFailure() {
        assertThat(largestHeapMib("-XX:+UseG1GC")).isPositive();
    }

    private static long largestHeapMib(String collector) {
        return Long.parseLong(churn(collector, "-Xmx1g").lines()
                .filter(line -> !line.startsWith("[")).toList().getLast());
    }

    /* Returns the collector's log, and the line of Churn. */
    private static String churn(String collector, String heap) {
        Program.Result result = Program.run(Map.of(), List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), collector,
                "-Xms96m", heap, "-Xlog:gc", "-XX:NewSize=24m", "-XX:NewRatio=4", "-cp",
                System.getProperty("java.class.path"), Churn.class.getName()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Allocates 1 GiB, and keeps the last 32 MiB. Prints the largest size of the heap, in MiB. */
    static final class Churn {
        private Churn() {}

        public static void main(String[] args) throws InterruptedException {
            OldGeneration.collectWhenDoubled();
            List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(MemoryPoolMXBean::isUsageThresholdSupported).toList();
            byte[][] kept = new byte[32][];
            long largest = 0;
            for (int i = 0; i < 1_024; i++) {
                kept[i % kept.length] = new byte[1 << 20];
                largest = Math.max(largest, Runtime.getRuntime().totalMemory());
                while (pools.stream().anyMatch(MemoryPoolMXBean::isUsageThresholdExceeded)) {
                    Thread.sleep(Duration.ofMillis(1)); // The notification thread has yet to collect.
                }
            }
            System.out.println(largest >> 20);
        }
    }
}
