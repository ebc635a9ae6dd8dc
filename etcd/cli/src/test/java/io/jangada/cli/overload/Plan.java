// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.jangada.harness.LoggedProcess;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/**
 * The settings of a run. Immutable.
 *
 * @param seed decides the rounds, but not the order in which the members see their requests
 * @param time no round begins after this time, except for the first {@link Rounds#COUNT_MIN}
 * @param memoryMib the memory limit of each member
 * @param cpuPercent pauses between rounds keep the average CPU usage at this percentage of one core; 0 for no pauses
 * @param isMachineBusy whether other work may stall the processes for seconds
 * @param isSoak whether the run checks the members for {@link Growth}
 */
record Plan(long seed, Duration time, int memoryMib, int cpuPercent, boolean isMachineBusy,
        boolean isSoak) {

    private static final int MEMORY_MIB_MIN = 192;

    static Plan of(Properties properties) throws ConfigException {
        return new Plan(Long.parseLong(properties.getProperty("jangada.seed", "1")),
                GoDuration.parse("jangada.load.time",
                        properties.getProperty("jangada.load.time", "0s")),
                atLeast(MEMORY_MIB_MIN, properties, "jangada.load.memoryMib"),
                atLeast(0, properties, "jangada.load.cpuPercent"),
                isBusy(properties.getProperty("jangada.load.machine", "busy")),
                properties.containsKey("jangada.load.soak"));
    }

    private static int atLeast(int min, Properties properties, String name) {
        String text = properties.getProperty(name, Integer.toString(min));
        if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min) {
            throw new IllegalArgumentException(
                    name + " must be a number of at least " + min + ", not " + text);
        }
        return Integer.parseInt(text);
    }

    private static boolean isBusy(String machine) {
        return switch (machine) {
            case "busy" -> true;
            case "quiet" -> false;
            default -> throw new IllegalArgumentException(
                    "jangada.load.machine must be busy or quiet, not " + machine);
        };
    }

    /** The factor for the number of a heavy client's calls. More memory takes more load to fill, and the shortest run takes least. */
    double scale() {
        return time.isZero() ? 0.25 : Math.clamp(memoryMib / 512, 1, 4);
    }

    /** The flags beside those for addresses and TLS. The election timeout also sets the time after which a write times out. */
    List<String> flags() {
        List<String> flags = new ArrayList<>();
        if (isMachineBusy) {
            flags.add("--election-timeout=10000");
        }
        if (time.isZero()) {
            // Without the optimizing compiler, AES-GCM takes five times as long as this cipher.
            flags.addAll(List.of("--tls-max-version=TLS1.2",
                    "--cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"));
        }
        return flags;
    }

    /** Only the shortest run does without the optimizing compiler, whose memory counts too. */
    String javaOptions() {
        return time.isZero() ? LoggedProcess.JAVA_OPTIONS : "";
    }

    long lockTtlSeconds() {
        return isMachineBusy ? 60 : 5;
    }
}
