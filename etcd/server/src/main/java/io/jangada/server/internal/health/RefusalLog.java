// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/** Logs the scheduler's refusals: the first at once, and then their number in at most one line per {@link #GAP}. Belongs to the server loop. */
final class RefusalLog {
    private static final Duration GAP = Duration.ofSeconds(10);

    private final Logger logger;
    private final Set<String> causes = new TreeSet<>();
    private long count;
    private long nextLineNanos;

    RefusalLog(Logger logger, long nowNanos) {
        this.logger = logger;
        nextLineNanos = nowNanos;
    }

    void add(String cause, long refusals) {
        causes.add(cause);
        count += refusals;
    }

    void maybeWrite(long nowNanos, String mostRefused) {
        if (count > 0 && nowNanos - nextLineNanos >= 0) {
            logger.warn(
                    "requests refused because of load count={} causes={} most-refused={} hint=\"{}\"",
                    count, String.join(",", causes), mostRefused,
                    "run jangada top to see the heaviest clients");
            causes.clear();
            count = 0;
            nextLineNanos = nowNanos + GAP.toNanos();
        }
    }
}
