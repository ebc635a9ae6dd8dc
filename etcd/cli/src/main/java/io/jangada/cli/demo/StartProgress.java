// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tells a slow start from a stalled one. A member makes progress when it logs a new kind of line, or uses more CPU than an idle JVM.
 * Times count from the start of the demo. For one thread.
 */
final class StartProgress {
    static final Duration STALL = Duration.ofSeconds(60);
    /** An idle member uses less than this within {@link #STALL}. */
    private static final Duration WORK = Duration.ofSeconds(3);
    /** A member that retries in vain logs lines that differ only in times, terms and ports. */
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final Set<String> seenLines = new HashSet<>();
    /** Each member's CPU time when any member last made progress. */
    private final Map<String, Duration> cpuTimes = new HashMap<>();
    private Duration lastProgress = Duration.ZERO;

    void observe(String member, Duration cpuTime, List<String> logLines, Duration now) {
        boolean hasLogged = seenLines.addAll(
                logLines.stream().map(line -> member + NUMBER.matcher(line).replaceAll(""))
                        .toList());
        Duration used = cpuTime.minus(cpuTimes.computeIfAbsent(member, _ -> cpuTime));
        if (hasLogged || used.compareTo(WORK) >= 0) {
            lastProgress = now;
            cpuTimes.clear();
        }
    }

    boolean hasStalled(Duration now) {
        return now.minus(lastProgress).compareTo(STALL) >= 0;
    }
}
