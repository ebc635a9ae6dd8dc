// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import io.jangada.toolclient.reader.Calls;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Asks {@code date} for the local offset. The JDK takes only the zone's name from the system, and has its own rules. So it misses a file
 * that is mounted over /etc/localtime, a missing zone file, and a newer tz database.
 */
final class DateProgram {
    private static final int TIMEOUT_SECONDS = 10;

    private DateProgram() {}

    /** Empty if the system has no such program, as on Windows. */
    static Optional<ZoneOffset> offsetAt(Instant time) {
        long seconds = time.getEpochSecond();
        // GNU and BusyBox take the first form, and BSD the second. For old BSDs, -d would set the kernel's daylight saving flag.
        return System.getProperty("os.name").equals("Linux")
                ? ask("-d", "@" + seconds)
                : ask("-r", Long.toString(seconds));
    }

    private static Optional<ZoneOffset> ask(String option, String time) {
        try {
            Process date = new ProcessBuilder("date", option, time, "+%z")
                    .redirectError(Redirect.DISCARD).start();
            try {
                return date.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        ? Optional.of(new String(date.getInputStream().readAllBytes(),
                                StandardCharsets.US_ASCII).strip())
                                .filter(offset -> offset.matches("[-+](0\\d|1[0-7])[0-5]\\d"))
                                .map(ZoneOffset::of)
                        : Optional.empty();
            } finally {
                date.destroyForcibly();
            }
        } catch (IOException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
    }
}
